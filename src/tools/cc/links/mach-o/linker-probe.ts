import { copyFile, mkdir, readFile, rm, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../../../base/errors.ts'
import type { SyncFiles } from '../../../../base/files/sync-files.ts'
import { inScratchFolder } from '../../../../toolchain/scratch-folder.ts'
import type { ToolchainProcesses } from '../../../../toolchain/toolchain-process.ts'
import type { LinkInputs } from '../link-inputs.ts'
import { objectTimes, withObjectTimes, withoutUuid } from './debug-map.ts'
import { type DependencyInfo, dependencyInfoArgs, parseDependencyInfo } from './dependency-info.ts'
import { type MachOLink, queryEnv } from './mach-o-linkers.ts'

export interface LinkerProbeComponents {
  readonly files: SyncFiles
  readonly processes: ToolchainProcesses
  readonly inputs: Pick<LinkInputs, 'machO' | 'ofPaths'>
  readonly temporaryFolder: string
}

/** One object for LTO, one with machine code, and two versions of a library's member. */
const SOURCES = {
  'main.c': 'int native(void);\nint member(void);\nint main(void) { return native() + member(); }\n',
  'native.c': 'int puts(const char *);\nint native(void) { return puts("probe"); }\n',
  'member.c': 'int member(void) { return 1; }\n',
  'changed.c': 'int member(void) { return 2; }\n',
} as const

/** The link that the probe repeats. Its library is in the second of two directories. */
export const PROBE_ARGS = ['-O3', '-flto', '-g', 'main.o', 'native.o', '-Lfirst', '-Lsecond', '-lprobe', '-o', 'probe']
const LIBRARY = 'second/libprobe.a'
const SHADOWING_LIBRARY = 'first/libprobe.a'
/** The objects' modification times in two builds, in seconds. */
const TIMES = [1_600_000_000, 1_700_000_000] as const
/** It runs beside a build, on a busy machine. */
const STEP_MAX_MS = 120_000

/** Tests with a small program whether a linker's results can be cached. Resolves to the reason if not. Never rejects. */
export function probeLinker(components: LinkerProbeComponents, link: MachOLink): Promise<string | undefined> {
  return inScratchFolder(components.temporaryFolder, (cwd) => probeIn(cwd, components, link)).catch(messageOf)
}

async function probeIn(cwd: string, { inputs, files, processes }: LinkerProbeComponents, { setup, path }: MachOLink) {
  const { compiler, args, programs } = setup
  const env = { ...queryEnv(setup.variables, path), TMPDIR: cwd }
  const run = async (...argv: readonly string[]) => {
    const answer = await processes.ask(argv, { cwd, env, withinMs: STEP_MAX_MS })
    if (answer?.exitCode === 0) return answer.stdout
    throw new Error(`${argv[0]} failed: ${answer?.stderr.trim().split('\n')[0] ?? 'it did not start or did not end'}`)
  }
  const drive = (...more: readonly string[]) => run(compiler, ...args, ...more)
  /** Gives the objects a time, and makes the library from one of them. */
  const prepare = async (ar: string, seconds: number) => {
    for (const name of ['main.o', 'native.o', 'member.o']) await utimes(join(cwd, name), seconds, seconds)
    await rm(join(cwd, LIBRARY), { force: true })
    await run(ar, 'rcs', LIBRARY, 'member.o')
  }
  const linked = async (...added: readonly string[]) => {
    await rm(join(cwd, 'probe'), { force: true })
    await drive(...added, ...PROBE_ARGS)
    return readFile(join(cwd, 'probe'))
  }

  for (const [name, text] of Object.entries(SOURCES)) await writeFile(join(cwd, name), text)
  for (const name of ['first', 'second']) await mkdir(join(cwd, name))
  // A C++ driver would otherwise compile them as C++, and mangle `puts`.
  await drive('-x', 'c', '-c', '-g', '-O3', '-flto', 'main.c')
  await drive('-x', 'c', '-c', '-g', 'native.c', 'member.c', 'changed.c')
  const ar = (await drive('-print-prog-name=ar')).trim()
  await prepare(ar, TIMES[0])
  const own = await inputs.machO.find({
    compiler,
    args: [...args, ...PROBE_ARGS],
    cwd,
    env: new Map(Object.entries(env)),
  })
  if (typeof own === 'string') return own
  if (own.setup.programs !== programs) return 'the compiler uses another linker in another directory'

  const plain = await linked()
  const listed = await linked(...dependencyInfoArgs('report'))
  if (!plain.equals(listed)) return 'two links of the same objects gave different programs'
  const report = parseDependencyInfo(await readFile(join(cwd, 'report')).catch(() => Buffer.alloc(0)))
  if (report === undefined) return 'the linker wrote no readable list of its inputs'
  const omitted = omittedFrom(report)
  if (omitted !== undefined) return `the linker's list of inputs omits ${omitted}`

  await prepare(ar, TIMES[1])
  const restored = withObjectTimes(listed, objectTimes(files, cwd))
  const fresh = withoutUuid(await linked())
  if (fresh === undefined || restored === undefined || !withoutUuid(restored)?.equals(fresh))
    return 'a restored program differs from a new link of objects with newer times'

  const state = () => JSON.stringify(inputs.ofPaths(cwd, [...report.inputs, ...report.missing])?.files)
  const before = state()
  await copyFile(join(cwd, 'changed.o'), join(cwd, 'member.o'))
  await prepare(ar, TIMES[1])
  const changed = state()
  await copyFile(join(cwd, LIBRARY), join(cwd, SHADOWING_LIBRARY))
  return new Set([before, changed, state()]).size === 3 ? undefined : 'a change to a library was not noticed'
}

function omittedFrom({ inputs, missing }: DependencyInfo): string | undefined {
  const has = (paths: readonly string[], name: string) => paths.some((path) => `/${path}`.endsWith(`/${name}`))
  if (!inputs.some((path) => /\/libSystem\b/.test(path))) return 'libSystem'
  if (!has(missing, SHADOWING_LIBRARY)) return 'the places where it found no library'
  return ['main.o', 'native.o', LIBRARY].find((name) => !has(inputs, name))
}
