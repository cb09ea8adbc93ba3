import type { TreeFile } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { type ActionKey, encodeList } from '../../../cache/digest.ts'
import { noting, unnoted } from '../../../inputs/dependencies.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { directoriesWith, findInCallPath } from '../../../toolchain/toolchain-driver.ts'
import { kindAndName, type ListedInput, type ListedKey, namesAmong } from '../input-lists.ts'
import type { KeyComponents, ObservedCommand } from './observed-command.ts'
import { entryAt, realPathFinder } from './observed-paths.ts'

// A call record repeats the result of this key without computing it. So all that goes into the key is read through the path
// table or the call's variables, which note it. Whatever else it takes needs a note of its own, or an obstacle.

/** Change it when the rules for inputs change. */
const ENCODING = 'hybridgrid observed action 1'
/** The loader and the C library read these without calling `getenv`. */
const UNREPORTED_VARIABLES = ['LD_LIBRARY_PATH', 'GCONV_PATH']

/** The key of an observed command, with these inputs as they are in `pass`. */
export async function observedKey(
  components: KeyComponents,
  command: ObservedCommand,
  inputs: readonly ListedInput[],
  pass: number,
): Promise<ListedKey> {
  const { call, toolchain, source, outputs, facts, relocation, files: known = [] } = command
  const { cwd, stderrIsTerminal } = call.hello
  const keyed = relocation?.keyed ?? call.hello
  const { compiler, calledAs = compiler, args } = keyed
  const always = relocation ? [] : ([`file:${inFolder(cwd, source)}`, `place:${cwd}`] as const)
  // The lists of version 0.8.0 lack this search if an entry of PATH was `.` or ended in a slash.
  const search = inputs.some((input) => /\/\.?\/as$/.test(input)) ? (['program:as'] as const) : []
  const all = new Set([...always, ...inputs, ...search])
  const { files, pathStates } = await stateOfInputs(components, command, all, pass)
  const variables = namesAmong(inputs, 'variable')
  if (variables.includes('HG_BUILD')) noting()?.addObstacle('it reads the ID of its build')
  const hashed = (name: string) => `${name}=${sha256(JSON.stringify([call.env.get(name)]))}`
  const env = [...(relocation?.keyed.env ?? UNREPORTED_VARIABLES.map(hashed)), ...variables.map(hashed)]
  const moved = (file: TreeFile) =>
    relocation ? { ...file, path: relocation.shown(file.path), mtimeSeconds: 0 } : file
  const tree = Tree.of({ files: [...known, ...files].map(moved) })
  const head = [ENCODING, toolchain.id, compiler, calledAs, keyed.cwd]
  const lists = [head, args, env, facts, [tree.digest('twins'), pathStates]]
  const unusual = variables.filter((name) => call.env.get(name) && !command.isPublic(name))
  const isPrivate = unusual.length > 0
  const names = relocation?.names ?? outputs
  // A lookup that finds no list knows no variables, and must not blame those that every compiler reads.
  const explained = relocation ? { env, hasNoHeaders: true } : { env: unusual.map(hashed) }
  // Only stderr is stored for each format.
  const suitsTerminal = ({ stdout }: { readonly stdout: Uint8Array }) => stdout.length === 0 || !stderrIsTerminal
  return {
    key: sha256(lists.map(encodeList).join('')) as ActionKey,
    names,
    isLocal: isPrivate,
    toStored: (result) => (suitsTerminal(result) ? { ...result, ...(isPrivate && { isPrivate }) } : undefined),
    fromStored: (result) => (suitsTerminal(result) ? result : undefined),
    description: { toolchain: toolchain.id, compiler, cwd, args, tree, pathStates, ...explained },
    step: { cwd, source, output: names[0] ?? '' },
    inputs,
  }
}

/** The files among some inputs, and a digest of all else that counts of their paths. */
async function stateOfInputs(
  { table, toolchains }: Pick<KeyComponents, 'table' | 'toolchains'>,
  { call, toolchain, mayStart, relocation }: Pick<ObservedCommand, 'call' | 'toolchain' | 'mayStart' | 'relocation'>,
  inputs: Iterable<ListedInput>,
  pass: number,
): Promise<{ readonly files: readonly TreeFile[]; readonly pathStates: string }> {
  const realPath = realPathFinder(table)
  // The toolchain's ID covers their contents.
  const parts = new Set(
    (relocation ? [] : toolchains.partsOf(toolchain)).map((path) => realPath(table.lookup(path, pass))),
  )
  const programs = (name: string) =>
    relocation
      ? directoriesWith(name, call.env, call.hello.cwd).map(relocation.stored)
      : findInCallPath(name, call.env, call.hello.cwd)
  const firstNames = new Map<string, string>()
  const files: TreeFile[] = []
  const states: unknown[] = []
  for (const input of inputs) {
    const [kind, path] = kindAndName(input)
    states.push(relocation?.stored(input) ?? input)
    if (kind === 'path') states.push(path)
    if (kind === 'program') states.push(programs(path))
    if (kind === 'terminal') states.push(call.hello.stderrIsTerminal || call.hello.stdoutIsTerminal === true)
    if (kind === 'path' || kind === 'program' || kind === 'variable' || kind === 'terminal') continue
    const entry = entryAt(table, path, pass)
    const { state, stat } = entry
    const real = state === 'absent' || relocation ? '' : realPath(entry)
    states.push(state, relocation ? linkTarget(table, entry) : real)
    if (kind === 'names') states.push(table.namesIn(path).toSorted())
    if (kind === 'entries')
      states.push(table.entriesIn(path).map((each) => [each.name, each.isFile(), each.isDirectory()]))
    if (kind === 'metadata') states.push(metadataOf(table, path))
    if (stat === undefined || parts.has(real)) continue
    if (mayStart(path) && !table.isExecutable(path)) states.push('not executable') // A driver passes over it.
    if (kind === 'times') {
      states.push(stat.size, stat.mtimeMs)
      noting()?.add({ kind: 'stat', path, stat }) // A launcher would otherwise accept equal contents.
    }
    if (kind !== 'file') continue
    // `#pragma once` takes hard links for one file.
    if (!relocation) states.push(firstNames.getOrInsertComputed(`${stat.dev} ${stat.ino}`, () => path))
    const content = await table.digest(entry)
    if (content !== undefined) files.push({ path, ...content, mtimeSeconds: Math.floor(stat.mtimeMs / 1000) })
    else states.push(stat)
  }
  return { files, pathStates: sha256(JSON.stringify(states)) }
}

/** The text of a symlink, even of one that leads nowhere. */
function linkTarget(table: PathTable, { path, state, stat }: FileEntry): string | undefined {
  if (state !== 'folder') return (stat ?? table.lstat(path))?.link
  table.realPath(path) // The entry's note does not tell whether it is a link.
  return unnoted(() => table.lstat(path))?.link
}

/** A symlink has times of its own. */
function metadataOf(table: PathTable, path: string): unknown {
  const stat = table.stat(path)
  return [typeof stat === 'object' ? { ...stat, period: undefined } : stat, table.lstat(path)?.ctimeMs]
}
