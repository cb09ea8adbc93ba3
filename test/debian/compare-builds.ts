import { linesOf, unlikeLines } from '../builds/unlike-lines.ts'
import type { PackageBuild } from './package-build.ts'

export type Compared = Pick<PackageBuild, 'exitCode' | 'output' | 'products' | 'objects'>

/** What can be compared of a package: all, or only objects if two plain builds make different packages. */
export type Oracle = 'packages' | 'objects' | 'nothing'

/** A compiler's or linker's message, or the source line or caret below one. */
const MESSAGE = /\b(?:warning|error|note): |^ *\d* \| |^ *~*\^~*$|^In file included from |: In function /
/** Ours, and those of Debian's packaging tools, some of which name an example at random. */
const OTHER_PROGRAM = /^(?:hybridgrid|hgbuild|dpkg-[\w-]+|dh_\w+): /
const TEMPORARY_FILE = /\/tmp\/[\w./-]+/g

/** How a build differs from the plain one. Each difference names its file or line. */
export function differences(plain: Compared, other: Compared, isParallel: boolean): readonly string[] {
  const exitCodes = plain.exitCode === other.exitCode ? [] : [`exit code ${other.exitCode}, not ${plain.exitCode}`]
  // How far a parallel build gets before it fails is a matter of chance.
  const isWhole = plain.exitCode === 0 || !isParallel
  return [
    ...exitCodes,
    ...differentFiles(plain.products, other.products, isWhole).map((path) => `package ${path}`),
    ...differentFiles(plain.objects, other.objects, isWhole).map((path) => `object ${path}`),
    ...(isWhole ? unlikeLines(messages(plain), messages(other)) : []).map((line) => `message ${line}`),
  ]
}

/** What is left to compare, given the differences between two plain builds. */
export function oracleOf({ objects }: Compared, unreproducible: readonly string[]): Oracle {
  if (!unreproducible.some((line) => /^(?:package|exit code) /.test(line))) return 'packages'
  return [...objects.keys()].some((path) => !unreproducible.includes(`object ${path}`)) ? 'objects' : 'nothing'
}

export function messages({ output }: Pick<Compared, 'output'>): readonly string[] {
  return linesOf(output)
    .filter((line) => MESSAGE.test(line) && !OTHER_PROGRAM.test(line))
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
