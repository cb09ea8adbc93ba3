import { basename } from 'node:path'
import type { DiagnosticsFormat } from '../../action/diagnostic-format.ts'
import type { TreeFile } from '../../action/input-tree.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf } from '../../base/data/content.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { pathsIn } from '../../cache/inputs/input-paths.ts'
import type { Produced } from '../../contract/action.ts'
import { keyAfterRun, LISTED_INPUTS_MAX } from '../shared/input-lists.ts'
import { movedOutputs } from '../shared/path-map.ts'
import { boundFolders } from './bound-folders.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { hashedFile } from './crate-files.ts'
import { withFolders, withPlaceholders } from './crate-folders.ts'
import type { CrateInput, CrateKey } from './crate-key.ts'
import { keyOf, namesOf } from './crate-key.ts'
import { debugFilesIn } from './debug-files.ts'
import type { DepInfo } from './dep-info.ts'
import { parseDepInfo } from './dep-info.ts'
import { listsOnlyUnusedCrates, withoutNotices } from './notices.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { FORMAT_OPTIONS } from './rustc-command.ts'

/** The options that only change the messages. A result without messages serves them all. */
export function messageFormat({ options }: RustcCommand): DiagnosticsFormat {
  return { args: options.flatMap(({ name, args }) => (FORMAT_OPTIONS.includes(name) ? args : [])), env: [] }
}

/** In a stored dependency file, this precedes what rustc prints in every format. No path contains it. */
const BEFORE_STDERR = '\0'

/** A result as the cache holds it: by file name, without notices, and with placeholders in the dependency file. */
export function storedForm({ folders }: Crate, { outputs, stdout, stderr }: CompileResult): CompileResult {
  const messages = withoutNotices(stderr)
  const common = listsOnlyUnusedCrates(messages) ? BEFORE_STDERR + asBuffer(messages).toString() : ''
  const stored = (bytes: Uint8Array) => Buffer.from(withPlaceholders(folders, asBuffer(bytes).toString()) + common)
  const files = [...outputs].map(
    ([path, bytes]) => [basename(path), path.endsWith('.d') ? stored(bytesOf(bytes)) : bytes] as const,
  )
  return { outputs: new Map(files), stdout, stderr: common ? new Uint8Array() : messages }
}

/** The reverse of `storedForm`. */
export function deliveredForm({ command, folders }: Crate, result: CompileResult): CompileResult {
  const [depFile] = command.outputs
  const [listed = '', common] = Buffer.from(bytesOf(result.outputs.get(depFile)) ?? [])
    .toString()
    .split(BEFORE_STDERR)
  const rewritten = new Map([[depFile, Buffer.from(withFolders(folders, listed))]])
  const moved = movedOutputs(result, (name) => `${command.outDir}/${name}`, rewritten)
  const outputs = new Map([...moved.outputs, ...debugFilesIn(command, result.outputs)])
  return { ...moved, outputs, ...(common && { stderr: Buffer.from(common) }) }
}

/** The outputs of a local run that may be executed. Undefined on a file system that says so even of the dependency file. */
export function executablesOf({ table }: RustcComponents, { cwd, command }: Crate): readonly string[] | undefined {
  const names = command.outputs.filter((name) => {
    const stat = table.stat(inFolder(cwd, `${command.outDir}/${name}`))
    return typeof stat === 'object' && (stat.mode & 0o100) !== 0
  })
  return names.includes(command.outputs[0]) ? undefined : names
}

/** A result has no modes if a worker made it, or if an earlier version stored it or passed it on. */
export function modeIn({ executables }: CompileResult, path: string): number {
  return (executables?.includes(basename(path)) ?? !/\.(?:d|rmeta|rlib|a|o|dw[op])$/.test(path)) ? 0o777 : 0o666
}

/** The inputs that a dependency file shows. A module may be `NAME.rs` or `NAME/mod.rs`, but having both is an error. */
export function listedInputs({ cwd }: Crate, { sources, variables }: DepInfo): readonly CrateInput[] {
  const rivals = sources
    .slice(1)
    .map((path) => path.replace(/\/mod\.rs$|\.rs$/, (end) => (end === '.rs' ? '/mod.rs' : '.rs')))
  return [
    ...[...sources, ...rivals].map((path) => `file:${inFolder(cwd, path)}` as const),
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
  const listed = parseDepInfo(bytesOf(result.outputs.get(crate.command.outputs[0])) ?? result.stdout)
  const sources = listed.sources.map((path) => withFolders(crate.folders, path))
  const bound = boundFolders(components, crate, { result, inputs, sources })
  const needed = new Set([...inputs, ...bound].map((input) => withPlaceholders(crate.folders, input) as CrateInput))
  if (needed.size > LISTED_INPUTS_MAX || result.stdout.length > ACTION_PRINTED_MAX_BYTES)
    return { reason: 'input-too-large' }
  const identity = await keyAfterRun((listed) => keyOf(components, crate, listed), looked, needed)
  const paths = namesOf(crate, inputs, 'file')
  const read = [...sources, ...paths.filter((path) => seen?.has(path))]
  if (!(await isUnchanged(components, crate, { inputs, read, sent }))) return { reason: 'inputs-changed' }

  privacy.ofFilesRead(crate.call, paths)
  return { identity }
}

/** Watches the directories that are known before the compile. Most of them are written to during a build. */
export function watchInputs({ call, cwd, command, check, files }: Crate): void {
  const folders = [command.outDir, ...command.nativeFolders, call.env.get('OUT_DIR') ?? '.']
  const names = [...files.map(({ path }) => path), ...folders.map((folder) => `${folder}/*`)]
  check.watch({ files: [], probed: pathsIn(cwd, names) })
}

/** Whether the inputs, which were hashed after the compile, are still those that it read. */
async function isUnchanged(
  { table, toolchains }: RustcComponents,
  crate: Crate,
  { inputs, read, sent }: Required<Pick<CompiledCrate, 'inputs' | 'sent'>> & { readonly read: readonly string[] },
): Promise<boolean> {
  const { cwd, check, files, toolchain, dependencies } = crate
  if ((await toolchains.ofProgram(toolchain.driver))?.id !== toolchain.id) return false
  for (const { path, digest } of [...files, ...sent])
    if ((await hashedFile(table, path))?.digest !== digest) return false
  // cargo makes hard links to dependencies, which changes their ctime.
  const crates = pathsIn(cwd, dependencies.files).map((input) => {
    const stat = table.stat(input.path)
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
