import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { systemClock } from '../src/base/clock.ts'
import { makeFolder } from '../src/base/files/make-folder.ts'
import { systemRandom } from '../src/base/random.ts'
import { commandOf, processAlive } from '../src/cli/nodes/processes.ts'
import { withStartLock } from '../src/cli/nodes/start-lock.ts'
import { bundlePage } from './bundle-page.ts'
import { bundlePrograms, compileBundles } from './bundle-programs.ts'
import { readContents, sourcesDigest, writeContents } from './contents.ts'
import { buildNativePrograms } from './native-programs.ts'
import { runsHere } from './runs-here.ts'

// Makes the copy of an installed package that has all programs built for this machine: bin/find-programs.sh looks for it there.
// Called once per user, machine and version, as `build-copy PACKAGE COPIES MACHINE`. Says nothing: a configure script may listen.

/** Copies of other versions that stay: a node of one may still run. */
const OTHERS_KEPT = 3

const [, , packageArgument = '.', copies = '', machine = ''] = process.argv
const packageFolder = realpathSync(packageArgument)

if (mayWriteTo(copies)) {
  const lock = { clock: systemClock, random: systemRandom, starts: buildsCopy, waiting: () => undefined }
  await withStartLock(lock, copies, makeCopy)
}

/** Root may have been lent the home folder of a user, who could not write there any more. */
function mayWriteTo(folder: string): boolean {
  let there = folder
  while (lstatSync(there, { throwIfNoEntry: false }) === undefined) there = dirname(there)
  return statSync(there).uid === process.geteuid?.()
}

function buildsCopy(pid: number): boolean {
  return (
    pid !== process.pid && processAlive(pid) && (commandOf(pid)?.some((word) => word.includes('build-copy')) ?? true)
  )
}

async function makeCopy(): Promise<void> {
  const contents = readContents(join(packageFolder, 'dist'))
  const digest = contents?.digest ?? sourcesDigest(packageFolder)
  const copy = join(copies, `${digest}-${machine}`)
  if (statSync(copy, { throwIfNoEntry: false }) === undefined) {
    const fresh = `${copy}.${process.pid}`
    try {
      mkdirSync(join(fresh, 'dist', 'pieces'), { recursive: true, mode: 0o700 })
      await fill(fresh, contents?.files)
      renameSync(fresh, copy)
    } finally {
      rmSync(fresh, { recursive: true, force: true })
    }
    removeOthers(copy)
  }
  if (contents === undefined) tellWhichBuild(digest)
}

async function fill(fresh: string, bundled: readonly string[] | undefined): Promise<void> {
  const dist = join(fresh, 'dist')
  copyFileSync(join(packageFolder, 'package.json'), join(fresh, 'package.json'))
  for (const file of bundled ?? []) {
    makeFolder(dirname(join(dist, file)), 0o700)
    copyFileSync(join(packageFolder, 'dist', file), join(dist, file))
  }
  const without = () => undefined // `hg doctor` tells what is missing.
  const [fits, hasPage] = await Promise.all([
    bundled !== undefined || bundlePrograms(packageFolder, dist),
    bundled !== undefined || bundlePage(packageFolder, dist),
    buildNativePrograms(packageFolder, dist, without),
  ])
  if (!fits || !hasPage) throw new Error('the sources could not be bundled')
  compileBundles(dist)
  if (bundled === undefined) writeContents(packageFolder, dist)
  if (!runsHere(join(dist, 'launcher'))) rmSync(join(dist, 'launcher'), { force: true })
}

/** A package without a build cannot say which it is: that lies below a path like its own, as old as the installation. */
function tellWhichBuild(digest: string): void {
  const folder = join(copies, 'at', packageFolder)
  makeFolder(folder, 0o700)
  writeFileSync(join(folder, 'build'), `${digest}\n`)
}

function removeOthers(copy: string): void {
  const others = readdirSync(copies)
    .filter((name) => /^[0-9a-f]{16}-/.test(name) && join(copies, name) !== copy)
    .map((name) => ({ path: join(copies, name), madeAt: statSync(join(copies, name)).mtimeMs }))
    .sort((a, b) => b.madeAt - a.madeAt)
  for (const { path } of others.slice(OTHERS_KEPT)) rmSync(path, { recursive: true, force: true })
}
