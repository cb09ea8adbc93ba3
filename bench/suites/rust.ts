import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import { debianCrate } from '../../test/debian/debian-crates.ts'
import type { Host } from '../../test/lab/host.ts'
import { copyTree } from '../../test/lan/builds/debian-source.ts'
import { installRust } from '../../test/setup/rust-toolchain.ts'
import { installStorageTools } from '../../test/setup/storage-tools.ts'
import { hybridgridCargo, plainCargo, sccacheCargo } from '../contenders/cargo.ts'
import type { Contender, Deployed, Field } from '../contenders/contender.ts'
import type { Expected } from '../fault.ts'
import { onField } from '../field.ts'
import { MACHINE_SHARE, MACHINES } from '../main-suites/main-suite.ts'
import type { Run, Table } from '../results.ts'
import type { Suite } from '../suite.ts'
import { type BuildWork, buildUntimed, timeBuild } from '../timing/timed-build.ts'

export const RUST_STEPS = {
  alone: 'first build, without peers',
  mesh: 'first build, on three machines',
  clean: 'after `cargo clean`',
  checkout: 'in a second checkout',
  edit: 'debug build after editing one source',
} as const
type Step = keyof typeof RUST_STEPS

const RELEASE = ['cargo', 'build', '--release', '-j6']
const DEBUG = ['cargo', 'build', '-j6']
const EDITED = 'crates/core/main.rs'
const EDITS_PER_ROUND = 5
/** ripgrep has more than twice as many libraries. */
const CRATES_MIN = 10

/** A contender, and the machine on which it builds. */
interface Builder {
  readonly name: string
  readonly host: Host
  readonly workers: readonly Host[]
  readonly deployed: Deployed
}

interface Measured {
  readonly step: Step
  readonly contender: string
  readonly run: Run
}

export const ripgrepSuite: Suite = {
  name: 'rust-ripgrep',
  title: 'Rust: ripgrep',
  question: `\`${RELEASE.join(' ')}\` of Debian 13's ripgrep, on machines of ${MACHINE_SHARE} core. The tools' single-machine release builds run at the same time, each on its own machine. Each round has ${EDITS_PER_ROUND} alternating edits.`,
  rounds: { full: 3, quick: 1 },
  contenders: [plainCargo, sccacheCargo, hybridgridCargo],
  packages: { 'dpkg-source': 'dpkg-dev' },
  run: ({ rounds, say }) =>
    onField({ hosts: MACHINES, quota: MACHINE_SHARE, jobs: 2 }, async function* (_, field) {
      if (!installRust() || !installStorageTools()) throw new Error('Rust or sccache cannot be installed')
      const measured: Measured[] = []
      for (let round = 0; round < rounds; round++) {
        for await (const each of measureRound(field)) {
          say(`${each.contender}, ${RUST_STEPS[each.step]}: ${each.run.value} s`)
          measured.push(each)
        }
      }
      yield* tablesOf(measured)
    }),
}

async function* measureRound(field: Field): AsyncIterable<Measured> {
  const source = debianCrate('rust-ripgrep')
  const checkout = (name: string): BuildWork => {
    const tree = join(field.shared, name)
    return { tree, command: RELEASE, reset: () => copyTree(source, tree) }
  }
  const alone = (contender: Contender, client = field.client) => start(contender, { ...field, client, workers: [] })
  const plain = await alone(plainCargo, field.workers[0])
  const sccache = await alone(sccacheCargo, field.workers[1])
  const ours = await alone(hybridgridCargo)
  const caches = [sccache, ours]
  const hits = { hits: CRATES_MIN }

  const first = await Promise.all([plain, ...caches].map((each) => time('alone', each, checkout(each.name))))
  yield* first
  const debug = checkout('debug')
  const [second] = await Promise.all([
    Promise.all(caches.map((each) => time('checkout', each, checkout(`${each.name}-2`), hits))),
    buildUntimed(plain.host, plain.deployed.inside(DEBUG), debug),
  ])
  yield* second
  yield* await Promise.all(caches.map((each) => time('clean', each, checkout(each.name), hits)))
  const edited = { ...debug, command: DEBUG, reset: () => appendFile(join(debug.tree, EDITED), '// An edit\n') }
  for (let edit = 0; edit < EDITS_PER_ROUND; edit++)
    for (const each of [{ ...plain, host: ours.host }, ours]) yield await time('edit', each, edited)
  for (const { deployed } of caches) await deployed.stop()

  const mesh = await start(hybridgridCargo, field)
  yield await time('mesh', mesh, checkout('mesh'), { remote: CRATES_MIN })
  yield* first.filter(({ contender }) => contender === plain.name).map((each) => ({ ...each, step: 'mesh' as const }))
  await mesh.deployed.stop()
}

async function start(contender: Contender, field: Field): Promise<Builder> {
  const deployed = await contender.start(field)
  if (typeof deployed === 'string') throw new Error(deployed)
  return { name: contender.name, host: field.client, workers: field.workers, deployed }
}

async function time(
  step: Step,
  { name, host, workers, deployed }: Builder,
  work: BuildWork,
  expected: Expected = {},
): Promise<Measured> {
  const hosts = [host, ...workers]
  const before = hosts.map((each) => each.cpuSeconds() ?? 0)
  const { seconds } = await timeBuild(deployed, work, { host, hosts, options: [], expected })
  const cpu = hosts.map((each, at) => (each.cpuSeconds() ?? 0) - (before[at] ?? 0))
  return { step, contender: name, run: { ...seconds, cpu } }
}

function tablesOf(measured: readonly Measured[]): readonly Table[] {
  return Object.entries(RUST_STEPS).map(([wanted, title]) => {
    const ofStep = measured.filter(({ step }) => step === wanted)
    const rows = [...Map.groupBy(ofStep, ({ contender }) => contender)].map(([contender, own]) => ({
      contender,
      runs: own.map(({ run }) => run),
      missing: null,
    }))
    return { title, unit: 's', rows, notes: [] }
  })
}
