import { posix } from 'node:path'
import { Tree } from '../../action/tree.ts'
import { sha256 } from '../../base/data/digest.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { encodeList } from '../../cache/digest.ts'
import { plainForm } from '../../cache/lookup.ts'
import { findManifest } from '../../cache/manifests.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import { directoriesWith } from '../../toolchain/call-path.ts'
import { followLists, kindAndName, type ListedInput, type ListedKey } from '../shared/input-lists.ts'
import { movedPath } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { jobSources } from './crate.ts'
import { hashedFile } from './crate-files.ts'
import { PLACEHOLDER, splitRemapping, withFolders, withPlaceholders } from './crate-folders.ts'
import { FORMAT_OPTIONS } from './rustc-command.ts'
import { sourceMarker } from './rustc-identity.ts'
import { keyedVariables } from './variables.ts'

/** A crate's paths have placeholders, and its `place` is the real path of a directory that has one. */
export type CrateInput = ListedInput
export type CrateKey = ListedKey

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
  const [kind, name] = kindAndName(input)
  return [kind, withFolders(crate.folders, name)]
}

/** All that counts of an input, besides the contents of a file. */
function stateOf({ table }: RustcComponents, { call, cwd, folders }: Crate, kind: string, name: string): unknown {
  if (kind === 'variable') return call.env.get(name)
  if (kind === 'place') return name
  // A macro gets the entries in the file system's order, and with their types.
  if (kind === 'names')
    return table.entriesIn(name).map((each) => `${each.name}/${each.isFile()}/${each.isDirectory()}`)
  if (kind === 'program') return directoriesWith(name, call.env, cwd).map((folder) => withPlaceholders(folders, folder))
  const stat = kind === 'times' ? table.stat(name) : unnoted(() => table.stat(name)) // `keyOf` has noted the entry.
  // A link has times of its own, and a target even if that does not exist.
  if (kind === 'times')
    return [typeof stat === 'object' ? { ...stat, period: undefined } : stat, table.lstat(name)?.ctimeMs]
  if (typeof stat !== 'object') return table.lstat(name)?.link ?? stat
  if (stat.kind === 'folder') table.realPath(name) // Its entry does not tell whether it is a link.
  return [stat.kind, stat.link]
}

/** Follows the stored lists of inputs to the key under which this compile's result would be. */
export function findKey(components: RustcComponents, crate: Crate, signal: AbortSignal): Promise<CrateKey> {
  const { cache, privacy } = components
  return followLists({
    cache,
    keyOf: (inputs) => keyOf(components, crate, inputs),
    findList(list, { inputs }) {
      const allowed = privacy.destinationsOf(jobSources(crate, [...crate.origins, ...namesOf(crate, inputs, 'file')]))
      return findManifest(cache, list, typeof allowed === 'string' ? NOT_SHARED : allowed, signal)
    },
  })
}

/** The paths or names of the inputs of one kind. */
export function namesOf(crate: Crate, inputs: readonly CrateInput[], wanted: string): readonly string[] {
  return inputs.map((input) => splitInput(crate, input)).flatMap(([kind, name]) => (kind === wanted ? name : []))
}
