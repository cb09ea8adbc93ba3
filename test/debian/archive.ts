import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSystem, type Suite } from './base-systems.ts'

/** Larger packages often take more than a minute to build, and are not even tried. */
const INSTALLED_MAX_KIB = 1_000
const SOURCE_MAX_BYTES = 10_000_000

/** Packages that are built with these are written in other languages. */
const OTHER_COMPILERS =
  /\b(?:ghc|dh-cargo|dh-golang|dh-ocaml|dh-sequence-(?:cargo|golang|ocaml)|fp-compiler|fpc|gnat)\b/

export interface SmallPackage {
  readonly name: string
  readonly installedKib: number
  /** The field `Build-Depends`. */
  readonly buildDependencies: string
}

/** The small source packages of a release that make a program or library for the C library. */
export async function smallPackages(suite: Suite): Promise<readonly SmallPackage[]> {
  const lists = join(await buildSystem(suite), 'var/lib/apt/lists')
  const installedKib = new Map<string, number>()
  const native = new Set<string>()
  for (const field of stanzas(lists, '*_Packages')) {
    if (field('Architecture') === 'all') continue
    const source = field('Source').split(' ')[0] || field('Package')
    installedKib.set(source, (installedKib.get(source) ?? 0) + Number(field('Installed-Size')))
    if (/\blibc6\b/.test(field('Depends'))) native.add(source)
  }
  const packages = stanzas(lists, '*_Sources')
    .filter((field) => !OTHER_COMPILERS.test(field('Build-Depends')) && bytesOf(field('Files')) <= SOURCE_MAX_BYTES)
    .map((field) => {
      const name = field('Package')
      return { name, installedKib: installedKib.get(name) ?? 0, buildDependencies: field('Build-Depends') }
    })
    .filter((each) => native.has(each.name) && each.installedKib <= INSTALLED_MAX_KIB)
  // A list may have several versions of a package.
  return [...new Map(packages.map((each) => [each.name, each])).values()]
}

/** The stanzas of one of apt's lists, each as a function from a field's name to its value. */
function stanzas(lists: string, pattern: string): readonly ((field: string) => string)[] {
  const [file] = globSync(pattern, { cwd: lists })
  if (file === undefined) throw new Error(`${lists} has no list ${pattern}`)
  return readFileSync(join(lists, file), 'utf8')
    .split('\n\n')
    .map((stanza) => (field) => new RegExp(`^${field}:(.*(?:\\n .*)*)`, 'm').exec(stanza)?.[1]?.trim() ?? '')
}

/** Each line of the field `Files` has a checksum, a size and a name. */
function bytesOf(files: string): number {
  return files.split('\n').reduce((sum, line) => sum + Number(line.trim().split(' ')[1] ?? 0), 0)
}
