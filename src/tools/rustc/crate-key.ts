import { existsSync, lstatSync, opendirSync, readlinkSync } from 'node:fs'
import { posix } from 'node:path'
import { asBuffer } from '../../base/bytes.ts'
import { sha256 } from '../../base/digest.ts'
import { ifThere } from '../../base/if-there.ts'
import { parseJson } from '../../base/json.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits.ts'
import { cleanText, list } from '../../base/shape.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { encodeList } from '../../cache/digest.ts'
import { plainForm } from '../../cache/lookup.ts'
import type { Manifest } from '../../cache/manifests.ts'
import { findManifest } from '../../cache/manifests.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { ActionIdentity } from '../../scheduler/execution/action.ts'
import { pathFolders } from '../../toolchain/program-folders.ts'
import { treeFilesDigest } from '../shared/tree-files-digest.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { jobSources, withoutTarget, withTarget } from './crate.ts'
import { FORMAT_OPTIONS } from './rustc-command.ts'
import { keyedVariables } from './variables.ts'

// A crate's inputs are known only after it has been compiled. So the cache holds their list, under the key of what was known
// before, and the result under a key that also covers the listed inputs. If a later compile needs inputs that the list
// lacks, its own list is stored under the key at which its lookup ended. No entry ever has to be replaced.

/**
 * `file`: what is at a path, if anything. `times`: its metadata. `names`: the entries of a directory. `program`: where PATH
 * has a name. `target`: the path of the target directory.
 */
export type CrateInput = `${'file' | 'times' | 'names' | 'variable' | 'program' | 'target'}:${string}`

/** A key, and the listed inputs that it covers. */
export interface CrateKey extends ActionIdentity {
  readonly inputs: readonly CrateInput[]
}

/** The largest known crates have some thousand sources. */
export const CRATE_INPUTS_MAX = 32_768
const LISTS_MAX = 4
const LIST_NAME = 'inputs'
/** Raise this when the rules for inputs change. */
const REVISION = 3
/** The values of these are not part of a crate's hash. */
const LOCATIONS: readonly string[] = ['--out-dir', '--extern', '-L']

/** The key of a crate, with these inputs as they are now. */
export async function keyOf(
  components: RustcComponents,
  crate: Crate,
  inputs: readonly CrateInput[],
): Promise<CrateKey> {
  const { call, command, toolchain } = crate
  const { cwd } = call.hello
  const moved = (paths: string) => withoutTarget(crate, paths)
  const env = keyedVariables(call.env, command.links).map((each) =>
    each.startsWith('LD_LIBRARY_PATH=') ? moved(each) : each,
  )
  const files = [...crate.files]
  const states: string[] = []
  for (const input of inputs) {
    const [kind, name] = splitInput(crate, input)
    const file = kind === 'file' ? await components.contents.of(name) : undefined
    if (file !== undefined) files.push(file)
    const state = `${input}\0${JSON.stringify(stateOf(components, crate, kind, name))}`
    if (kind === 'variable') env.push(sha256(state))
    else states.push(state)
  }
  const args = command.options.flatMap(({ name, args }) =>
    FORMAT_OPTIONS.includes(name) ? [] : LOCATIONS.includes(name) ? args.map(moved) : args,
  )
  const named = files.map((file) => {
    const path = moved(file.path)
    return path === file.path ? file : { ...file, path: `(target)${path.slice(1)}` }
  })
  const { id, driver } = toolchain
  const pathStates = sha256(states.join('\0'))
  const head = ['hybridgrid action 1', id, driver, cwd, '', treeFilesDigest(named, 'twins')]
  const key = sha256([head, args, env.toSorted(), [], [pathStates]].map(encodeList).join('') + REVISION) as ActionKey
  const tree = { files: named, links: [], folders: [] }
  const description = { toolchain: id, compiler: driver, cwd, args, env, tree, pathStates, hasNoHeaders: true }
  const step = { cwd, source: command.source, output: command.outputs[0] }
  return { ...plainForm(command.outputs), key, description, step, inputs }
}

export function splitInput(crate: Crate, input: CrateInput): readonly [kind: string, name: string] {
  const colon = input.indexOf(':')
  return [input.slice(0, colon), withTarget(crate, input.slice(colon + 1))]
}

/** All that counts of an input, besides the contents of a file. */
function stateOf({ treeFiles }: RustcComponents, { call, targetFolder }: Crate, kind: string, name: string): unknown {
  if (kind === 'variable') return call.env.get(name)
  if (kind === 'target') return targetFolder
  if (kind === 'names') return namesInOrder(name)
  if (kind === 'program')
    return pathFolders(call.env.get('PATH'), call.hello.cwd).filter((folder) => existsSync(`${folder}/${name}`))
  const stat = treeFiles.stat(name)
  // A link has times of its own, and a target even if that does not exist.
  const own = () => ifThere(() => lstatSync(name, { throwIfNoEntry: false }))
  if (kind === 'times') return [stat, own()?.ctimeMs]
  if (typeof stat === 'object') return [stat.kind, stat.link]
  return own()?.isSymbolicLink() ? ifThere(() => readlinkSync(name)) : stat
}

/** A macro gets the entries in the file system's order, and with their types. */
function namesInOrder(path: string): readonly string[] {
  const names: string[] = []
  const folder = ifThere(() => opendirSync(path))
  try {
    for (let entry = folder?.readSync(); entry; entry = folder?.readSync())
      names.push(`${entry.name}/${entry.isFile()}/${entry.isDirectory()}`)
  } finally {
    folder?.closeSync()
  }
  return names
}

/** Follows the stored lists of inputs to the key under which this compile's result would be. */
export async function findKey(components: RustcComponents, crate: Crate, signal: AbortSignal): Promise<CrateKey> {
  const { cache, privacy } = components
  let found = await keyOf(components, crate, [])
  for (let lists = 0; lists < LISTS_MAX && !cache.has(found.key); lists += 1) {
    const allowed = privacy.destinationsOf(
      jobSources(crate, [...crate.origins, ...namesOf(crate, found.inputs, 'file')]),
    )
    const sharing = typeof allowed === 'string' ? NOT_SHARED : allowed
    const inputs = decodeInputs(await findManifest(cache, listAt(found), sharing, signal))
    if (inputs === undefined) break
    found = await keyOf(components, crate, inputs)
  }
  return found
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
    /^(?:file|times|names|variable|program|target):/.test(value) &&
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
