import { SimRandom } from '../sim/random.ts'
import { COMPILERS, type Compiler, LINKS, type Link, type Place } from './links.ts'

/**
 * Names in the order in which the programs start each other, and then the project's features:
 * `strace hgbuild sudo make fakeroot clang +failing`. The compiler is gcc if none is named.
 */
export type Chain = readonly string[]

const FEATURES = [
  '+unlisted', // One source has an option that makes its compile an observed one.
  '+failing',
  '+plugin', // With side effects.
  '+listing', // One compile prints to both streams, which share a pipe.
  '+terminal',
  '+each-compile', // make runs outside, and has hgbuild and all later links in `CC`.
  '+parallel',
  '+primed', // A build without the links comes first, so that launchers could repeat its hits.
  '+commands', // With `--cache-commands`, and recipes that are slow enough for it. No seed draws this.
] as const
export type Feature = (typeof FEATURES)[number]

const PLACES: readonly Place[] = ['hgbuild', 'make', 'compiler']
const LINKS_MAX = 4

/** The same seed gives the same chain, until the tables in links.ts change. */
export function drawChain(seed: number): Chain {
  const random = new SimRandom(seed).fork('chain')
  const places = Array.from({ length: random.integer(1, LINKS_MAX) }, () => random.pick(PLACES))
  const drawn: Link[] = []
  const fitsRoot = (next: Link | Compiler) => next.runsInOldRoot || !drawn.some((link) => link.entersOldRoot)
  const drawLink = (place: Place) => {
    const taken = drawn.flatMap(({ groups = [] }) => groups)
    const fits = (link: Link) =>
      (link.places ?? PLACES).includes(place) && fitsRoot(link) && !link.groups?.some((group) => taken.includes(group))
    const [name, link] = pickByWeight(random, fits)
    drawn.push(link)
    return name
  }
  const links = PLACES.flatMap((place) => [
    ...places.filter((other) => other === place).map(drawLink),
    ...(place === 'compiler' ? [] : [place]),
  ])
  const compilers = Object.entries(COMPILERS).flatMap(([name, compiler]) => (fitsRoot(compiler) ? [name] : []))
  // Spack puts its shims into PATH, and also has mpicc call them by path.
  const likeliest = compilers.find((name) => links.some((link) => name === `mpicc-with-${link}`)) ?? 'gcc'
  const chain = [...links, random.float() < 0.4 ? likeliest : random.pick(compilers)]
  return [...chain, ...drawFeatures(random, chain), ...(random.float() < 0.15 ? ['+primed'] : [])]
}

function pickByWeight(random: SimRandom, fits: (link: Link) => boolean): readonly [string, Link] {
  const tickets = Object.entries(LINKS)
    .filter(([, link]) => fits(link))
    .flatMap((entry) => Array.from({ length: Math.round(10 * (entry[1].weight ?? 1)) }, () => entry))
  return random.pick(tickets)
}

function drawFeatures(random: SimRandom, chain: Chain): readonly Feature[] {
  const isGcc = !compilerOf(chain).isClang
  const chances: readonly (readonly [Feature, number])[] = [
    ['+unlisted', 0.3],
    ['+failing', 0.2],
    ['+plugin', isGcc ? 0.15 : 0],
    ['+listing', isGcc ? 0.1 : 0],
    ['+terminal', 0.2],
    ['+each-compile', 0.15],
  ]
  const features = chances.flatMap(([feature, chance]) => (random.float() < chance ? [feature] : []))
  // Parallel compiles would mix their messages within lines, and overwrite each other's records.
  const hasOneWriter =
    features.every((feature) => feature === '+unlisted') &&
    !linksBefore(chain, 'compiler').some(({ groups }) => groups?.includes('record'))
  return hasOneWriter && random.float() < 0.3 ? [...features, '+parallel'] : features
}

/** Undefined if the text has an unknown name, or lacks `hgbuild` and then `make`. */
export function parseChain(text: string): Chain | undefined {
  const chain = text.trim().split(/\s+/)
  const known = [...Object.keys(LINKS), ...Object.keys(COMPILERS), ...FEATURES]
  return chain.filter((name) => !known.includes(name)).join(' ') === 'hgbuild make' ? chain : undefined
}

export function linksBefore(chain: Chain, place: Place): readonly Link[] {
  const bounds = [0, chain.indexOf('hgbuild'), chain.indexOf('make'), chain.length]
  const at = PLACES.indexOf(place)
  return chain.slice(bounds[at], bounds[at + 1]).flatMap((name) => LINKS[name] ?? [])
}

export function wordsBefore(chain: Chain, place: Place): readonly string[] {
  return linksBefore(chain, place).flatMap(({ words }) => words)
}

export function withoutLinks(chain: Chain): Chain {
  return chain.filter((name) => !Object.hasOwn(LINKS, name))
}

export function compilerOf(chain: Chain): Compiler {
  return chain.flatMap((name) => COMPILERS[name] ?? [])[0] ?? (COMPILERS['gcc'] as Compiler)
}

export function hasFeature(chain: Chain, feature: Feature): boolean {
  return chain.includes(feature)
}

/** Whether its third build should find the generator in the cache. That command has no link of its own. */
export function shouldCacheCommands(chain: Chain): boolean {
  const above = [...linksBefore(chain, 'hgbuild'), ...linksBefore(chain, 'make')]
  return hasFeature(chain, '+commands') && !hasFeature(chain, '+each-compile') && above.length === 0
}

/** Whether its first build should use the worker, and its second the cache. */
export function shouldGetHelp(chain: Chain): boolean {
  const isEach = hasFeature(chain, '+each-compile')
  const next: Readonly<Record<Place, Place>> = { hgbuild: 'make', make: 'compiler', compiler: 'compiler' }
  const stopsHelp = (place: Place) =>
    linksBefore(chain, place).some((link) => link.stopsHelp?.includes(isEach ? next[place] : place))
  if (compilerOf(chain).stopsHelp || PLACES.some(stopsHelp)) return false
  const { isByPath, isWrapper } = compilerOf(chain)
  const below = [...linksBefore(chain, 'make'), ...linksBefore(chain, 'compiler')]
  const reachesCompiler = (links: readonly Link[]) => !isWrapper && links.every(({ isFollowed }) => isFollowed)
  if (below.some(({ hidesWrappers }) => hidesWrappers)) return reachesCompiler(below)
  // make's wrapper brings the preload library back.
  return !isByPath || reachesCompiler(isEach ? below : linksBefore(chain, 'compiler'))
}
