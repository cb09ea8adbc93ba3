import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { stopLoopbackNodes } from '../integration/loopback-node.ts'
import { condaForgeObstacle } from '../setup/build-tools.ts'
import { installObstacle, installPackages, missingPrograms } from '../setup/install-packages.ts'
import type { FrontEnd } from './front-end.ts'
import { LANGUAGE_FRONT_ENDS } from './languages.ts'
import { PACKAGER_FRONT_ENDS } from './packagers.ts'
import { PYTHON_FRONT_ENDS } from './python.ts'
import { PYTORCH } from './pytorch.ts'
import { startClientAndWorker, Workspace } from './workspace.ts'

// Builds with real package managers, without a network, and prints a table for docs/development/full-builds.md.
// Usage, as root: npm run test:front-ends -- [NAME]...

const FRONT_ENDS: Readonly<Record<string, FrontEnd>> = {
  ...PYTHON_FRONT_ENDS,
  pytorch: PYTORCH,
  ...LANGUAGE_FRONT_ENDS,
  ...PACKAGER_FRONT_ENDS,
}
const PACKAGES = { 'g++': 'g++', make: 'make', ccache: 'ccache', bwrap: 'bubblewrap' }
const AS_NOBODY = 'chown -Rf nobody: "$0"; exec setpriv --reuid nobody --regid nogroup --clear-groups "$@"'
const SENT_SHARE_MIN = 0.9
const SHARING_OPTION = '--shared-debug-info'

async function main(names: readonly string[]): Promise<number> {
  const isUnknown = names.some((name) => FRONT_ENDS[name] === undefined)
  const obstacle = isUnknown
    ? `the front ends are ${Object.keys(FRONT_ENDS).join(', ')}`
    : (installObstacle() ?? condaForgeObstacle())
  if (obstacle !== undefined) {
    console.error(`error: ${obstacle}`)
    return 2
  }
  for (const name of names) {
    const { packages, install, compilerDirectory } = FRONT_ENDS[name] ?? assert.fail()
    installMissing({ ...PACKAGES, ...packages })
    assert.ok(install?.() ?? true, `${name} can be installed`)
    if (compilerDirectory !== undefined) process.env['PATH'] += `:${compilerDirectory}`
  }
  console.log('|Name|Build|Compiles|Distributed|Hits|With the option|ccache|\n|---|---|--:|--:|--:|--:|--:|')
  let failed = false
  for (const [user, own] of Map.groupBy(names, (name) => (FRONT_ENDS[name]?.refusesRoot ? 'nobody' : 'root')))
    failed = !(await passAs(user, own)) || failed
  return failed ? 1 : 0
}

/** Runs front ends and their nodes as this user. Resolves to whether all have passed. */
async function passAs(user: 'root' | 'nobody', names: readonly string[]): Promise<boolean> {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'hg-front-ends-')))
  const asUser = user === 'root' ? [] : ['sh', '-c', AS_NOBODY, parent]
  const nodes = await startClientAndWorker(parent, asUser)
  // They have their own process groups, which Ctrl-C does not reach.
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => void stopLoopbackNodes(nodes).then(() => process.exit(1)))
  let failed = false
  for (const name of names) {
    const frontEnd = FRONT_ENDS[name] ?? assert.fail()
    try {
      await count(
        name,
        frontEnd,
        new Workspace(frontEnd, { parent, client: nodes[0], prefix: ['unshare', '--net', ...asUser] }),
      )
    } catch (error) {
      console.error(`${name}: ${error}`)
      failed = true
    }
  }
  await stopLoopbackNodes(nodes)
  if (failed) console.error(`The builds and the nodes' logs are in ${parent}`)
  else rmSync(parent, { recursive: true })
  return !failed
}

function installMissing(packages: Readonly<Record<string, string>>): void {
  const missing = missingPrograms(packages).flatMap((program) => packages[program] ?? [])
  assert.ok(installPackages(missing), `apt installs ${missing.join(', ')}`)
}

/** Prints a front end's row, and then checks it. */
async function count(name: string, { title, compiles }: FrontEnd, workspace: Workspace): Promise<void> {
  const first = await workspace.hgbuild()
  const hits = hitsAmong(await workspace.hgbuild())
  const advice = await workspace.why()
  const isAdvised = hits < compiles && advice.includes(SHARING_OPTION)
  if (isAdvised) await workspace.hgbuild(SHARING_OPTION)
  const advisedHits = isAdvised ? hitsAmong(await workspace.hgbuild(SHARING_OPTION)) : undefined
  const ccacheHits = await workspace.ccacheHits()
  const sent = first.filter(({ peer }) => peer !== null).length
  console.log(`|${[`\`${name}\``, title, compiles, sent, hits, advisedHits, ccacheHits].join('|')}|`)
  const reasons = new Set(first.flatMap(({ reason, cause = '' }) => (reason === null ? [] : `${reason} ${cause}`)))
  assert.ok(sent >= SENT_SHARE_MIN * compiles, `too many compiles stayed local: ${[...reasons].join(', ')}`)
  assert.ok((advisedHits ?? hits) >= ccacheHits, `ccache has more hits, and \`hg why\` says:\n${advice}`)
}

function hitsAmong(jobs: readonly JobStatus[]): number {
  return jobs.filter(({ cache }) => cache !== null).length
}

const named = process.argv.slice(2)
process.exitCode = await main(named.length > 0 ? named : Object.keys(FRONT_ENDS))
