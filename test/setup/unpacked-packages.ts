import { spawnSync } from 'node:child_process'
import { globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { downloading } from '../../scripts/packages/downloading.ts'

export interface WantedPackages {
  /** A release of Debian: `sid`. */
  readonly suite: string
  readonly packages: readonly string[]
  /** As Debian names it; this machine's own unless told. */
  readonly architecture?: string
}

/**
 * Unpacks packages of another Debian release into `FOLDER/root`, with all that they need, from the mirror that this machine
 * uses. Nothing on the machine changes. Throws where that cannot be done.
 */
export function unpackPackages(folder: string, { suite, packages, architecture }: WantedPackages): void {
  const mirror = debianMirror()
  if (mirror === undefined) throw new Error('this machine has no Debian mirror')
  const apt = (tool: string, ...args: string[]) =>
    run(folder, downloading([tool, ...optionsFor(folder, architecture), ...args]))
  for (const each of ['lists/partial', 'cache/archives/partial', 'root'])
    mkdirSync(join(folder, each), { recursive: true })
  writeFileSync(join(folder, 'sources.list'), `deb ${mirror} ${suite} main\n`)
  apt('apt-get', '-q', 'update')
  const needed =
    apt('apt-cache', 'depends', '--recurse', ...ONLY_DEPENDS, ...packages).match(/^[a-z0-9][\w.+-]*$/gm) ?? []
  apt('apt-get', '-q', 'download', ...new Set(needed))
  for (const file of globSync('*.deb', { cwd: folder })) run(folder, ['dpkg-deb', '-x', file, 'root'])
  for (const rest of ['lists', 'cache', ...globSync('*.deb', { cwd: folder })])
    rmSync(join(folder, rest), { recursive: true })
}

/** Why `unpackPackages` cannot work here; undefined if it can. */
export function unpackingObstacle(): string | undefined {
  return debianMirror() === undefined ? 'apt knows no Debian mirror' : undefined
}

const ONLY_DEPENDS = ['recommends', 'suggests', 'conflicts', 'breaks', 'replaces', 'enhances'].map(
  (each) => `--no-${each}`,
)

/** Where this machine's own packages come from; undefined where that is no Debian. */
export function debianMirror(): string | undefined {
  const asked = ['indextargets', '--format', '$(ORIGIN) $(COMPONENT) $(REPO_URI)', 'Identifier: Packages']
  const { stdout } = spawnSync('apt-get', asked, { encoding: 'utf8' })
  return /^Debian main (\S+\/debian\/?)$/m.exec(stdout ?? '')?.[1]
}

/** Has apt work in a folder of its own. */
export function optionsFor(folder: string, architecture: string | undefined): readonly string[] {
  const settings = {
    'Dir::Etc::sourcelist': join(folder, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::State::lists': join(folder, 'lists'),
    'Dir::Cache': join(folder, 'cache'),
    'APT::Sandbox::User': 'root',
    ...(architecture && { 'APT::Architecture': architecture, 'APT::Architectures': architecture }),
  }
  return Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`])
}

export function run(cwd: string, [program = '', ...args]: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 })
  if (status !== 0) throw new Error(`${program} failed: ${stderr}`)
  return stdout
}
