import { realpathSync } from 'node:fs'
import { basename } from 'node:path'
import type { DiagnosticsFormat } from '../../action/diagnostic-format.ts'
import type { TreeFile } from '../../action/input-tree.ts'
import { asBuffer } from '../../base/bytes.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../base/cache-limits.ts'
import { bytesOf, loaded } from '../../base/content.ts'
import { inFolder } from '../../base/file-name.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { pathsIn } from '../../cache/inputs/input-paths.ts'
import type { Produced } from '../../scheduler/execution/action.ts'
import { movedOutputs } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { withoutTarget, withTarget } from './crate.ts'
import type { CrateInput, CrateKey } from './crate-key.ts'
import { CRATE_INPUTS_MAX, inputList, keyOf, namesOf } from './crate-key.ts'
import type { DepInfo } from './dep-info.ts'
import { parseDepInfo } from './dep-info.ts'
import { withoutNotices } from './notices.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { FORMAT_OPTIONS } from './rustc-command.ts'

/** The options that only change the messages. A result without messages serves them all. */
export function messageFormat({ options }: RustcCommand): DiagnosticsFormat {
  return { args: options.flatMap(({ name, args }) => (FORMAT_OPTIONS.includes(name) ? args : [])), env: [] }
}

/** A result as the cache holds it: by file name, without notices, and without the target directory in the dependency file. */
export function storedForm(crate: Crate, { outputs, stdout, stderr }: CompileResult): CompileResult {
  const moved = (bytes: Uint8Array) => Buffer.from(withoutTarget(crate, asBuffer(bytes).toString()))
  const files = [...outputs].map(
    ([path, bytes]) => [basename(path), path.endsWith('.d') ? moved(bytesOf(bytes)) : bytes] as const,
  )
  return {
    outputs: new Map(files),
    stdout,
    stderr: withoutNotices(stderr),
  }
}

/** The reverse of `storedForm`. */
export function deliveredForm(crate: Crate, result: CompileResult): CompileResult {
  const {
    outputs: [depFile],
    outDir,
  } = crate.command
  const listed = Buffer.from(withTarget(crate, Buffer.from(bytesOf(result.outputs.get(depFile)) ?? []).toString()))
  return movedOutputs(result, (name) => `${outDir}/${name}`, new Map([[depFile, listed]]))
}

/** The outputs of a local run that may be executed. Undefined on a file system that says so even of the dependency file. */
export function executablesOf({ treeFiles }: RustcComponents, { call, command }: Crate): readonly string[] | undefined {
  const names = command.outputs.filter((name) => {
    const stat = treeFiles.stat(inFolder(call.hello.cwd, `${command.outDir}/${name}`))
    return typeof stat === 'object' && (stat.mode & 0o100) !== 0
  })
  return names.includes(command.outputs[0]) ? undefined : names
}

/** A result has no modes if a worker made it, or if an earlier version stored it or passed it on. */
export function modeIn({ executables }: CompileResult, path: string): number {
  return (executables?.includes(basename(path)) ?? !/\.(?:d|rmeta|rlib|a)$/.test(path)) ? 0o777 : 0o666
}

/** The inputs that a dependency file shows. A module may be `NAME.rs` or `NAME/mod.rs`, but having both is an error. */
export function listedInputs({ call }: Crate, { sources, variables }: DepInfo): readonly CrateInput[] {
  const rivals = sources
    .slice(1)
    .map((path) => path.replace(/\/mod\.rs$|\.rs$/, (end) => (end === '.rs' ? '/mod.rs' : '.rs')))
  return [
    ...[...sources, ...rivals].map((path) => `file:${inFolder(call.hello.cwd, path)}` as const),
    ...[...variables.keys()].map((name) => `variable:${name}` as const),
  ]
}

/** What a compile made, and from what. */
interface CompiledCrate {
  readonly result: CompileResult
  readonly inputs: readonly CrateInput[]
  /** The paths at which the observer saw a file. */
  readonly seen?: ReadonlySet<string>
  /** The files that a peer was sent. The key has these digests, or the result is not stored. */
  readonly sent?: readonly TreeFile[]
}

/** Where to store the result of a compile that read `inputs` after missing at `looked`, or why it must not be stored. */
export async function placeInCache(
  components: RustcComponents,
  crate: Crate,
  looked: CrateKey,
  { result, inputs, seen, sent = [] }: CompiledCrate,
): Promise<Pick<Produced, 'identity'> | Obstacle> {
  const { privacy } = components
  const { targetFolder } = crate
  const contents = [...loaded(result.outputs).values(), result.stdout, result.stderr].map(asBuffer)
  const spellings = targetFolder === undefined ? [] : [targetFolder, realpathSync.native(targetFolder)]
  const { sources } = parseDepInfo(bytesOf(result.outputs.get(crate.command.outputs[0])) ?? result.stdout)
  // A crate's hash covers the paths of its sources, even where no output spells them.
  const isBound =
    sources.some((path) => withTarget(crate, path) !== path) ||
    [...new Set(spellings)].some((folder) => contents.some((bytes) => bytes.includes(folder)))
  const needed = new Set(inputs.map((input) => withoutTarget(crate, input) as CrateInput))
  if (isBound) needed.add('target:')
  if (needed.size > CRATE_INPUTS_MAX || result.stdout.length > ACTION_PRINTED_MAX_BYTES)
    return { reason: 'input-too-large' }
  const isCovered = new Set([...looked.inputs, ...needed]).size === looked.inputs.length
  const identity = await keyOf(components, crate, isCovered ? looked.inputs : [...needed].sort())
  const paths = namesOf(crate, inputs, 'file')
  const read = [...sources.map((path) => withTarget(crate, path)), ...paths.filter((path) => seen?.has(path))]
  if (!(await isUnchanged(components, crate, { inputs, read, sent }))) return { reason: 'inputs-changed' }

  privacy.ofFilesRead(crate.call, paths)
  return { identity: isCovered ? identity : { ...identity, manifest: () => inputList(looked, identity) } }
}

/** Watches the directories that are known before the compile. Most of them are written to during a build. */
export function watchInputs({ call, command, check, files }: Crate): void {
  const folders = [command.outDir, ...command.nativeFolders, call.env.get('OUT_DIR') ?? '.']
  const names = [...files.map(({ path }) => path), ...folders.map((folder) => `${folder}/*`)]
  check.watch({ files: [], probed: pathsIn(call.hello.cwd, names) })
}

/** Whether the inputs, which were hashed after the compile, are still those that it read. */
async function isUnchanged(
  { treeFiles, contents, toolchains }: RustcComponents,
  crate: Crate,
  { inputs, read, sent }: Required<Pick<CompiledCrate, 'inputs' | 'sent'>> & { readonly read: readonly string[] },
): Promise<boolean> {
  const { call, check, files, toolchain, dependencies } = crate
  const { cwd } = call.hello
  if ((await toolchains.ofProgram(toolchain.driver))?.id !== toolchain.id) return false
  for (const { path, digest } of [...files, ...sent]) if ((await contents.of(path))?.digest !== digest) return false
  // cargo makes hard links to dependencies, which changes their ctime.
  const crates = pathsIn(cwd, dependencies.files).map((input) => {
    const stat = treeFiles.stat(input.path)
    return typeof stat === 'object'
      ? { ...input, stat: { ...stat, ctimeMs: Math.min(stat.ctimeMs, stat.mtimeMs) } }
      : input
  })
  return check.areUnchanged({
    files: [...pathsIn(cwd, read), ...crates],
    probed: pathsIn(cwd, namesOf(crate, inputs, 'file')),
    examined: pathsIn(
      cwd,
      ['names', 'times'].flatMap((kind) => namesOf(crate, inputs, kind)),
    ),
  })
}
