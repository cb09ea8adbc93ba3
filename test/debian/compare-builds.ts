import { linesOf, unlikeLines } from '../builds/unlike-lines.ts'
import type { PackageBuild } from './package-build.ts'

export type Compared = Pick<PackageBuild, 'exitCode' | 'output' | 'products' | 'objects'>

/** What can be compared of a package: all, or only objects if two plain builds make different packages. */
export type Oracle = 'packages' | 'objects' | 'nothing'

/** A compiler's message, or the source line or caret below one. */
const MESSAGE = /\b(?:warning|error|note): |^ *\d* \| |^ *~*\^~*$|^In file included from |: In function /
/** The messages of the assembler and the linker that are worded differently. */
const BINUTILS_MESSAGE = /:\d+: (?:Warning|Error): |: undefined reference to /
/** Ours, and those of Debian's packaging tools, some of which name an example at random. */
const OTHER_PROGRAM = /^(?:hybridgrid|hgbuild|dpkg-[\w-]+|dh_\w+): /
const TEMPORARY_FILE = /\/tmp\/[\w./-]+/g

/** How a build differs from the plain one. Each difference names its file or line. */
export function differences(plain: Compared, other: Compared, isParallel: boolean): readonly string[] {
  const exitCodes = plain.exitCode === other.exitCode ? [] : [`exit code ${other.exitCode}, not ${plain.exitCode}`]
  const isWhole = isComparedWhole(plain, isParallel)
  return [
    ...exitCodes,
    ...differentFiles(plain.products, other.products, isWhole).map((path) => `package ${path}`),
    ...differentFiles(plain.objects, other.objects, isWhole).map((path) => `object ${path}`),
    ...(isWhole ? unlikeLines(messages(plain), messages(other)) : []).map((line) => `message ${line}`),
  ]
}

/** How much of a plain build is compared with the others. What two plain builds disagree on is not. */
export function comparedCounts(plain: Compared, isParallel: boolean, unreproducible: readonly string[]) {
  const count = (kind: string, files: ReadonlyMap<string, string>) =>
    [...files.keys()].filter((path) => !unreproducible.includes(`${kind} ${path}`)).length
  return {
    packages: count('package', plain.products),
    objects: count('object', plain.objects),
    messages: isComparedWhole(plain, isParallel) ? messages(plain).length : 0,
  }
}

/** How far a parallel build gets before it fails is a matter of chance. */
function isComparedWhole({ exitCode }: Compared, isParallel: boolean): boolean {
  return exitCode === 0 || !isParallel
}

/** What is left to compare, given the differences between two plain builds. */
export function oracleOf({ objects }: Compared, unreproducible: readonly string[]): Oracle {
  if (!unreproducible.some((line) => /^(?:package|exit code) /.test(line))) return 'packages'
  return [...objects.keys()].some((path) => !unreproducible.includes(`object ${path}`)) ? 'objects' : 'nothing'
}

/** The lines that compilers, assemblers and linkers printed. */
export function messages({ output }: Pick<Compared, 'output'>): readonly string[] {
  return linesOf(output)
    .filter((line) => (MESSAGE.test(line) || BINUTILS_MESSAGE.test(line)) && !OTHER_PROGRAM.test(line))
    .map((line) => line.replace(TEMPORARY_FILE, '/tmp/FILE'))
}

function differentFiles(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
  mustBeInBoth: boolean,
): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter(
    (path) => one.get(path) !== other.get(path) && (mustBeInBoth || (one.has(path) && other.has(path))),
  )
}
