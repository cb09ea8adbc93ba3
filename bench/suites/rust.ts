import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import { debianCrate } from '../../test/debian/debian-crates.ts'
import { copyTree } from '../../test/lan/builds/debian-source.ts'
import { installRust } from '../../test/setup/rust-toolchain.ts'
import { installStorageTools } from '../../test/setup/storage-tools.ts'
import { hybridgridCargo, plainCargo, sccacheCargo } from '../contenders/cargo.ts'
import type { Contender, Field } from '../contenders/contender.ts'
import { onField } from '../field.ts'
import { MACHINE_SHARE, MACHINES } from '../main-suites/main-suite.ts'
import type { Suite } from '../suite.ts'
import { type Measured, startBuilder, tablesByRound, timeStep } from '../timing/builders.ts'
import { type BuildWork, buildUntimed } from '../timing/timed-build.ts'

const RUST_STEPS = {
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

export const ripgrepSuite: Suite = {
  name: 'rust-ripgrep',
  title: 'Rust: ripgrep',
  question: `\`${RELEASE.join(' ')}\` of Debian 13's ripgrep, on machines of ${MACHINE_SHARE} core. The tools' single-machine release builds run at the same time, each on its own machine. Each round has ${EDITS_PER_ROUND} alternating edits.`,
  rounds: { full: 3, quick: 1 },
  contenders: [plainCargo, sccacheCargo, hybridgridCargo],
  packages: { 'dpkg-source': 'dpkg-dev' },
  run: (options) =>
    onField({ hosts: MACHINES, quota: MACHINE_SHARE, jobs: 2 }, async function* (_, field) {
      if (!installRust() || !installStorageTools()) throw new Error('Rust or sccache cannot be installed')
      yield* tablesByRound(RUST_STEPS, options, () => measureRound(field))
    }),
}

async function* measureRound(field: Field): AsyncIterable<Measured<Step>> {
  const source = debianCrate('rust-ripgrep')
  const checkout = (name: string): BuildWork => {
    const tree = join(field.shared, name)
    return { tree, command: RELEASE, reset: () => copyTree(source, tree) }
  }
  const alone = (contender: Contender, client = field.client) =>
    startBuilder(contender, { ...field, client, workers: [] })
  const plain = await alone(plainCargo, field.workers[0])
  const sccache = await alone(sccacheCargo, field.workers[1])
  const ours = await alone(hybridgridCargo)
  const caches = [sccache, ours]
  const hits = { hits: CRATES_MIN }

  const first = await Promise.all(
    [plain, ...caches].map((each) => timeStep('alone', each, checkout(each.contender.name))),
  )
  yield* first
  const debug = checkout('debug')
  const [second] = await Promise.all([
    Promise.all(caches.map((each) => timeStep('checkout', each, checkout(`${each.contender.name}-2`), hits))),
    buildUntimed(plain.field.client, plain.deployed.inside(DEBUG), debug),
  ])
  yield* second
  yield* await Promise.all(caches.map((each) => timeStep('clean', each, checkout(each.contender.name), hits)))
  const edited = { ...debug, command: DEBUG, reset: () => appendFile(join(debug.tree, EDITED), '// An edit\n') }
  for (let edit = 0; edit < EDITS_PER_ROUND; edit++)
    for (const each of [{ ...plain, field: ours.field }, ours]) yield await timeStep('edit', each, edited)
  for (const { deployed } of caches) await deployed.stop()

  const mesh = await startBuilder(hybridgridCargo, field)
  yield await timeStep('mesh', mesh, checkout('mesh'), { remote: CRATES_MIN })
  yield* first
    .filter(({ contender }) => contender === plainCargo.name)
    .map((each) => ({ ...each, step: 'mesh' as const }))
  await mesh.deployed.stop()
}
