import { execFileSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { downloading } from '../../scripts/packages/downloading.ts'
import { cacheFolder } from '../lan/builds/debian-source.ts'
import { fillFolder } from '../setup/fill-folder.ts'
import { debianMirror, optionsFor, run } from '../setup/unpacked-packages.ts'

const SUITE = 'trixie'
/** Larger programs take many minutes. Debian lists the crates of optional features too: ripgrep has 131, and compiles 39. */
const CRATES_MAX = 210
const REGISTRY = 'usr/share/cargo/registry'
const LISTS = join(cacheFolder(), `apt-${SUITE}`)

/** Runs one of apt's programs on lists of its own, as if nothing were installed. */
function apt(cwd: string, tool: string, ...args: readonly string[]): string {
  const own = [
    ...optionsFor(LISTS, undefined),
    '-o',
    'Dir::State::status=/dev/null',
    '-o',
    'Dir::Cache::pkgcache=packages.bin',
  ]
  if (globSync('lists/*Sources*', { cwd: LISTS }).length === 0) {
    for (const each of ['lists/partial', 'cache/archives/partial']) mkdirSync(join(LISTS, each), { recursive: true })
    writeFileSync(
      join(LISTS, 'sources.list'),
      ['deb', 'deb-src'].map((type) => `${type} ${debianMirror()} ${SUITE} main\n`).join(''),
    )
    run(LISTS, downloading(['apt-get', ...own, '-q', 'update']))
  }
  return run(cwd, downloading([tool, ...own, ...args]))
}

/** Bounds on a program's packed source, and on the crates that it names itself. */
const SIZES = { any: { bytes: Infinity, crates: Infinity }, small: { bytes: 100_000, crates: 4 } }

/** The source packages of Debian 13 that are one crate with a program. */
export function rustPrograms(size: keyof typeof SIZES): readonly string[] {
  const file = apt('/', 'apt-get', 'indextargets', '--format', '$(FILENAME)', 'Identifier: Sources').trim()
  const fields = '^(Package|Binary|Build-Depends[-A-Za-z]*):|^ .{32} .*orig'
  const script = `/usr/lib/apt/apt-helper cat-file "$0" | sed -n '/^Package: rust-/,/^$/p' | grep -E '${fields}'`
  const stanzas = execFileSync('sh', ['-c', script, file], { encoding: 'utf8', maxBuffer: Infinity }).split(
    /^Package: /m,
  )
  const names = stanzas.flatMap((stanza) => {
    const [, name = '', binaries = 'lib'] = /^(.*)\nBinary: (.*)/.exec(stanza) ?? []
    const bytes = Number(/^ \w+ (\d+) /m.exec(stanza)?.[1] ?? 0)
    const crates = new Set(stanza.match(/librust-[a-z][\w-]*?(?=-\d)/g)).size
    return /(?:^|, )(?!lib)/.test(binaries) && bytes <= SIZES[size].bytes && crates <= SIZES[size].crates ? name : []
  })
  return [...new Set(names)].sort()
}

/** A source package with Debian's patches, set up to build offline from Debian's crates. It is kept; copy it before use. */
export function debianCrate(name: string): string {
  const kept = join(cacheFolder(), `${name}-${SUITE}`)
  if (!existsSync(kept))
    fillFolder(kept, (fresh) => {
      mkdirSync(fresh, { recursive: true })
      const crates = cratesFor('build-dep', name)
      if (crates.length > CRATES_MAX) throw new Error(`${name} needs ${crates.length} crates`)
      apt(fresh, 'apt-get', 'source', '--download-only', name)
      run(fresh, ['dpkg-source', '--no-check', '-x', ...globSync('*.dsc', { cwd: fresh }), 'tree'])
      unpackCrates(fresh, crates)
      useRegistry(join(fresh, 'tree'), join(kept, REGISTRY))
    })
  return join(kept, 'tree')
}

/** A directory with these crates and all that they depend on. It is kept. */
export function debianRegistry(names: readonly string[]): string {
  const kept = join(cacheFolder(), `crates-${names.join('-')}-${SUITE}`)
  const packages = names.map((name) => `librust-${name}-dev`)
  if (!existsSync(kept)) fillFolder(kept, (fresh) => unpackCrates(fresh, cratesFor('install', ...packages)))
  return join(kept, REGISTRY)
}

/** The packages of crates that a command of apt-get would install. */
function cratesFor(...command: readonly string[]): readonly string[] {
  const planned = apt('/', 'apt-get', '--print-uris', '--no-install-recommends', '-qq', ...command)
  return planned.match(/(?<= )librust-[^_]+/g) ?? []
}

function unpackCrates(folder: string, crates: readonly string[]): void {
  mkdirSync(join(folder, REGISTRY), { recursive: true })
  if (crates.length > 0) apt(folder, 'apt-get', 'download', ...crates)
  for (const file of globSync('*.deb', { cwd: folder })) run(folder, ['dpkg-deb', '-x', file, '.'])
}

/** Debian's build dependencies leave out the crates for tests and for optional features. */
function useRegistry(tree: string, registry: string): void {
  const manifest = join(tree, 'Cargo.toml')
  const tables = readFileSync(manifest, 'utf8').split(/^(?=\[)/m)
  writeFileSync(manifest, tables.filter((table) => !/^\[.*dev-dependencies/.test(table)).join(''))
  for (const name of ['Cargo.lock', '.cargo', 'rust-toolchain', 'rust-toolchain.toml'])
    rmSync(join(tree, name), { recursive: true, force: true })
  mkdirSync(join(tree, '.cargo'))
  writeFileSync(join(tree, '.cargo/config.toml'), registryConfig(registry))
}

export function registryConfig(registry: string): string {
  return `[source.crates-io]\nreplace-with = "debian"\n[source.debian]\ndirectory = "${registry}"\n[net]\noffline = true\n`
}
