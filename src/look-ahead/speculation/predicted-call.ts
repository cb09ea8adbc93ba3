import { isDeepStrictEqual } from 'node:util'
import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import { type ListedCompile, UNKNOWN } from './build-files/build-file.ts'

/** A compiler's command line, with the two files that it is about. */
export type CompileCommandLine = Pick<ListedCompile, 'words' | 'source' | 'output'>

/** A listed compile, and a call that it has led to. */
interface Example {
  readonly listed: CompileCommandLine
  readonly call: CompileCommandLine
}

/** Longer command lines are compared only at their ends. */
const COMPARISONS_MAX = 250_000

/**
 * Predicts the call that a listed compile will lead to, from the call that another one led to. A build file rarely has
 * the very command: libtool adds options, and shells compute names. So this is a three-way merge, which applies the
 * differences between the two listed commands to the real one. Undefined if they conflict.
 */
export function predictedCall(example: Example, listed: CompileCommandLine): CompileCommandLine | undefined {
  const rename = renaming(example.listed, listed)
  const [tool = '', ...args] = example.call.words
  const program = programOf(example)
  const [first, ...rest] = isDeepStrictEqual(example.listed.words, [program, ...args])
    ? listed.words
    : (merged(example.listed.words.map(rename), [program, ...args.map(rename)], listed.words) ?? [])
  if (first !== program || rest.includes(UNKNOWN)) return undefined
  return { words: [tool, ...rest], source: rename(example.call.source), output: rename(example.call.output) }
}

/**
 * Predicts a command that starts the compiler itself, from an example that started it through libtool. The example
 * then only identifies the compiler. Another wrapper may be what leads calls to the node, so it says nothing about such commands.
 */
export function unwrappedCall(
  example: Example,
  { words, source, output }: CompileCommandLine,
): CompileCommandLine | undefined {
  const [first, ...args] = words
  if (first !== programOf(example) || !example.listed.words.includes('--mode=compile')) return undefined
  // automake has the shell look for the source.
  const known = args.at(-1) === UNKNOWN && !args.includes(source) ? args.with(-1, source) : args
  return known.includes(UNKNOWN) ? undefined : { words: [example.call.words[0] ?? '', ...known], source, output }
}

/** The same command for another source, with the outputs that are named after it. */
export function withSource(call: CompileCommandLine, source: string): CompileCommandLine {
  const rename = renaming(call, { source })
  return { words: call.words.map(rename), source, output: rename(call.output) }
}

/** The build file may name the compiler in another way than the launcher reports it. */
function programOf({ listed, call }: Example): string {
  const [tool = ''] = call.words
  return listed.words.find((word) => baseName(word) === baseName(tool)) ?? tool
}

/** Turns a word that is named after one compile's source or output into the word for another compile. */
function renaming(
  from: Omit<CompileCommandLine, 'words'>,
  to: Pick<CompileCommandLine, 'source'> & Partial<CompileCommandLine>,
): (word: string) => string {
  const pairs = [...(to.output === undefined ? [] : [[from.output, to.output]]), [from.source, to.source]]
  const names = pairs.map(([old = '', fresh = '']) => [nameOf(old), nameOf(fresh)] as const)
  return (word) => {
    if (word === from.source) return to.source
    if (word === from.output && to.output !== undefined) return to.output
    for (const [old, fresh] of names) {
      // `app.dir/x.c.o` and `.deps/libapp_la-x.Tpo` are named after `x`; `linux.h` and `x.dir/y.o` are not.
      const at = word.lastIndexOf(`${old.stem}.`)
      if (at <= word.lastIndexOf('/') || /[a-z\d]/i.test(word.charAt(at - 1))) continue
      return movedTo(word.slice(0, at), old.folder, fresh.folder) + fresh.stem + word.slice(at + old.stem.length)
    }
    return word
  }
}

function nameOf(path: string): { readonly folder: string; readonly stem: string } {
  const name = baseName(path)
  return { folder: path.slice(0, path.length - name.length), stem: withSuffix(name, '') }
}

/** Replaces a directory in the beginning of a path, which may follow an option such as `-Wp,-MD,`. */
function movedTo(head: string, old: string, fresh: string): string {
  const at = old === '' ? (/^-(?:.*[,=]|M[FTQ]|o)/.exec(head)?.[0].length ?? 0) : head.lastIndexOf(old)
  return at < 0 ? head : head.slice(0, at) + fresh + head.slice(at + old.length)
}

/** Replaces the words of a command from `from` up to `to`. */
interface Change {
  readonly from: number
  readonly to: number
  readonly words: readonly string[]
}

/**
 * `base` with the changes of both `ours` and `theirs`. Undefined if both changed the same word or inserted at the same
 * place, even in the same way: what libtool did to one command says nothing about a command without libtool.
 */
function merged(base: readonly string[], ours: readonly string[], theirs: readonly string[]): string[] | undefined {
  if (isDeepStrictEqual(base, theirs)) return [...ours]
  const all = [...changes(base, ours), ...changes(base, theirs)].sort((a, b) => a.from - b.from || a.to - b.to)
  const result: string[] = []
  let last: Change | undefined
  for (const change of all) {
    if (last !== undefined && (change.from < last.to || change.to === last.from)) return undefined
    result.push(...base.slice(last?.to ?? 0, change.from), ...change.words)
    last = change
  }
  return [...result, ...base.slice(last?.to ?? 0)]
}

function changes(base: readonly string[], changed: readonly string[]): readonly Change[] {
  const pairs = alignment(base, changed)
  const found: Change[] = []
  let [from, changedFrom] = [0, 0]
  for (let to = 0; to <= base.length; to += 1) {
    const changedTo = to === base.length ? changed.length : pairs.get(to)
    if (changedTo === undefined) continue
    if (from < to || changedFrom < changedTo) found.push({ from, to, words: changed.slice(changedFrom, changedTo) })
    from = to + 1
    changedFrom = changedTo + 1
  }
  return found
}

/** A longest common subsequence, as a map from indexes of `a` to those of `b`. */
function alignment(a: readonly string[], b: readonly string[]): ReadonlyMap<number, number> {
  const pairs = new Map<number, number>()
  let [start, endA, endB] = [0, a.length, b.length]
  for (; start < endA && start < endB && a[start] === b[start]; start += 1) pairs.set(start, start)
  while (endA > start && endB > start && a[endA - 1] === b[endB - 1]) pairs.set(--endA, --endB)
  const [rows, columns] = [endA - start, endB - start]
  if (rows * columns > COMPARISONS_MAX) return pairs
  const lengths = new Uint16Array((rows + 1) * (columns + 1))
  const length = (row: number, column: number) => lengths[row * (columns + 1) + column] ?? 0
  const isSame = (row: number, column: number) => a[start + row] === b[start + column]
  for (let row = rows - 1; row >= 0; row -= 1) {
    for (let column = columns - 1; column >= 0; column -= 1) {
      lengths[row * (columns + 1) + column] = isSame(row, column)
        ? length(row + 1, column + 1) + 1
        : Math.max(length(row + 1, column), length(row, column + 1))
    }
  }
  for (let [row, column] = [0, 0]; row < rows && column < columns;) {
    if (isSame(row, column)) pairs.set(start + row++, start + column++)
    else if (length(row + 1, column) >= length(row, column + 1)) row += 1
    else column += 1
  }
  return pairs
}
