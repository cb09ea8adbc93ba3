import { posix } from 'node:path'
import { Tree } from '../../action/tree.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { cleanText, list } from '../../base/data/shape.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { encodeList } from '../../cache/digest.ts'
import { plainForm } from '../../cache/lookup.ts'
import type { Manifest } from '../../cache/manifests.ts'
import { findManifest } from '../../cache/manifests.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { ActionIdentity } from '../../contract/action.ts'
import { noting, unnoted, waitUnnoted } from '../../inputs/dependencies.ts'
import { pathFolders } from '../../toolchain/program-folders.ts'
import { movedPath } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { jobSources } from './crate.ts'
import { hashedFile } from './crate-files.ts'
import { PLACEHOLDER, splitRemapping, withFolders, withPlaceholders } from './crate-folders.ts'
import { FORMAT_OPTIONS } from './rustc-command.ts'
import { sourceMarker } from './rustc-identity.ts'
import { keyedVariables } from './variables.ts'

// A crate's inputs are known only after it has been compiled. So the cache holds their list, under the key of what was known
// before, and the result under a key that also covers the listed inputs. If a later compile needs inputs that the list
// lacks, its own list is stored under the key at which its lookup ended. No entry ever has to be replaced.

/**
 * `file`: what is at a path, if anything. `times`: its metadata. `names`: the entries of a directory. `program`: where PATH
 * has a name. `place`: the real path of a directory that has a placeholder.
 */
export type CrateInput = `${'file' | 'times' | 'names' | 'variable' | 'program' | 'place'}:${string}`

/** A key, and the listed inputs that it covers. */
export interface CrateKey extends ActionIdentity {
  readonly inputs: readonly CrateInput[]
}

/** The largest known crates have some thousand sources. */
export const CRATE_INPUTS_MAX = 32_768
const LISTS_MAX = 4
const LIST_NAME = 'inputs'
/** Raise both when the rules for inputs change. */
const REVISION = 4
/** For members of a workspace. Up to 0.6.0, a result could name another directory than its key, which followed PWD. */
const MEMBER_REVISION = 5
/** The values of these are not part of a crate's hash. */
const LOCATIONS: readonly string[] = ['--out-dir', '--extern', '-L']

/** The key of a crate, with these inputs as they are now. */
export async function keyOf(
  components: RustcComponents,
  crate: Crate,
  inputs: readonly CrateInput[],
): Promise<CrateKey> {
  const { cwd, command, toolchain, folders, processor } = crate
  const env = keyedEnvironment(crate)
  const files = [...crate.files]
  const states: string[] = []
  for (const input of inputs) {
    const [kind, name] = splitInput(crate, input)
    const file = kind === 'file' ? await hashedFile(components.table, name) : undefined
    if (file !== undefined) files.push(file)
    const state = `${input}\0${JSON.stringify(stateOf(components, crate, kind, name))}`
    if (kind === 'variable') env.push(sha256(state))
    else states.push(state)
  }
  const args = keyedArguments(crate)
  const named = files.map((file) => {
    const path = withPlaceholders(folders, file.path)
    return path === file.path ? file : { ...file, path: path.replace(NAMED_PLACEHOLDER, '($1)') }
  })
  const { id } = toolchain
  const compiler = keyedLocation(components, crate)
  const pathStates = sha256(states.join('\0'))
  const revision = posix.isAbsolute(command.source) ? REVISION : MEMBER_REVISION
  const head = [`hybridgrid crate ${revision}`, id, compiler, processor, movedPath(cwd, folders.remapped)]
  const tree = Tree.of({ files: named })
  const lists = [head, args, env.toSorted(), [tree.digest('twins'), pathStates]]
  const key = sha256(lists.map(encodeList).join('')) as ActionKey
  const description = { toolchain: id, compiler, cwd, args, env, tree, pathStates, hasNoHeaders: true }
  const step = { cwd, source: command.source, output: command.outputs[0] }
  return { ...plainForm(command.outputs), key, description, step, inputs }
}

/** `hg why` shows these paths. */
const NAMED_PLACEHOLDER = new RegExp(`${PLACEHOLDER}(\\w+)`, 'g')

export function keyedArguments({ command, folders }: Crate): readonly string[] {
  return command.options.flatMap(({ name, value, args }) => {
    if (FORMAT_OPTIONS.includes(name)) return []
    if (LOCATIONS.includes(name)) return [name, withPlaceholders(folders, value)]
    if (name === '') return movedPath(value, folders.remapped)
    if (name !== '--remap-path-prefix') return args
    const [from, to] = splitRemapping(value)
    return [name, movedPath(from, folders.remapped), to]
  })
}

export function keyedEnvironment({ call, command, folders, unusedLibraryFolders }: Crate): string[] {
  const used = call.env
    .get('LD_LIBRARY_PATH')
    ?.split(':')
    .filter((folder) => !unusedLibraryFolders.has(folder))
  const libraryPath = `LD_LIBRARY_PATH=${used?.map((folder) => withPlaceholders(folders, folder)).join(':')}`
  return keyedVariables(call.env, command).map((each) => (each.startsWith('LD_LIBRARY_PATH=') ? libraryPath : each))
}

/** Where the toolchain is, as far as that matters. Outputs name the standard library's source if that is installed. */
function keyedLocation({ toolchains }: RustcComponents, { toolchain, folders }: Crate): string {
  const source = sourceMarker(toolchain.driver)
  return movedPath(source, toolchains.partsOf(toolchain).includes(source) ? folders.remapped : folders.all)
}

export function splitInput(crate: Crate, input: CrateInput): readonly [kind: string, name: string] {
  const colon = input.indexOf(':')
  return [input.slice(0, colon), withFolders(crate.folders, input.slice(colon + 1))]
}

/** All that counts of an input, besides the contents of a file. */
function stateOf({ table }: RustcComponents, { call, cwd, folders }: Crate, kind: string, name: string): unknown {
  if (kind === 'variable') return call.env.get(name)
  if (kind === 'place') return name
  // A macro gets the entries in the file system's order, and with their types.
  if (kind === 'names')
    return table.entriesIn(name).map((each) => `${each.name}/${each.isFile()}/${each.isDirectory()}`)
  if (kind === 'program')
    return pathFolders(call.env.get('PATH'), cwd)
      .filter((folder) => table.exists(`${folder}/${name}`))
      .map((folder) => withPlaceholders(folders, folder))
  const stat = kind === 'times' ? table.stat(name) : unnoted(() => table.stat(name)) // `keyOf` has noted the entry.
  // A link has times of its own, and a target even if that does not exist.
  if (kind === 'times')
    return [typeof stat === 'object' ? { ...stat, period: undefined } : stat, table.lstat(name)?.ctimeMs]
  if (typeof stat !== 'object') return table.lstat(name)?.link ?? stat
  if (stat.kind === 'folder') table.realPath(name) // Its entry does not tell whether it is a link.
  return [stat.kind, stat.link]
}

/** Follows the stored lists of inputs to the key under which this compile's result would be. */
export async function findKey(components: RustcComponents, crate: Crate, signal: AbortSignal): Promise<CrateKey> {
  let found = await keyOf(components, crate, [])
  for (let lists = 0; lists < LISTS_MAX && !components.cache.has(found.key); lists += 1) {
    // A list only leads to a key, which then covers all that it names.
    const inputs = decodeInputs(await waitUnnoted(() => findList(components, crate, found, signal)))
    if (inputs === undefined) break
    noting()?.results.set(listAt(found).key, true) // The result is of no use to others without it.
    found = await keyOf(components, crate, inputs)
  }
  return found
}

function findList({ cache, privacy }: RustcComponents, crate: Crate, at: CrateKey, signal: AbortSignal) {
  const allowed = privacy.destinationsOf(jobSources(crate, [...crate.origins, ...namesOf(crate, at.inputs, 'file')]))
  return findManifest(cache, listAt(at), typeof allowed === 'string' ? NOT_SHARED : allowed, signal)
}

/** The manifest that leads a lookup from `from` on to `to`. */
export function inputList(from: CrateKey, to: CrateKey): Manifest {
  return { ...listAt(from), bytes: Buffer.from(JSON.stringify(to.inputs)) }
}

function listAt({ key }: CrateKey): Omit<Manifest, 'bytes'> {
  return { key: sha256(`${key} ${LIST_NAME}`) as ActionKey, name: LIST_NAME }
}

/** A list may come from a peer. Reading a file of the kernel could block, or never end. */
export function decodeInputs(bytes: Uint8Array | undefined): readonly CrateInput[] | undefined {
  const inputs = bytes && bytes.length <= PRINTED_MAX_BYTES ? parseJson(asBuffer(bytes).toString()) : undefined
  return isInputList(inputs) ? inputs : undefined
}

const isInputList = list(
  (value): value is CrateInput =>
    cleanText(value) &&
    /^(?:file|times|names|variable|program|place):/.test(value) &&
    !isOfKernel(posix.normalize(value.replace(/^\w+:/, ''))),
  CRATE_INPUTS_MAX,
)

export function isOfKernel(path: string): boolean {
  return /^\/(?:proc|sys|dev(?!\/shm))(?:\/|$)/.test(path)
}

/** The paths or names of the inputs of one kind. */
export function namesOf(crate: Crate, inputs: readonly CrateInput[], wanted: string): readonly string[] {
  return inputs.map((input) => splitInput(crate, input)).flatMap(([kind, name]) => (kind === wanted ? name : []))
}
