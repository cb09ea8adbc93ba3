import { cpus } from 'node:os'
import { launcherFile } from '../../src/cli/package-folder.ts'
import { ccache } from '../contenders/ccache.ts'
import { distcc } from '../contenders/distcc.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { icecc } from '../contenders/icecc.ts'
import { plain } from '../contenders/plain.ts'
import { onField } from '../field.ts'
import type { Suite } from '../suite.ts'
import { busyMachine } from '../workloads/busy-machine.ts'
import { helloSource, type SingleSource, serverSource } from '../workloads/single-source.ts'
import { type SourceTableInit, sourceTable } from './source-table.ts'

const HIT_CONTENDERS = [plain, ccache, hybridgrid]
const MISS_CONTENDERS = [plain, distcc, icecc, hybridgrid]
const PREFIXES = new Map([
  [ccache, 'ccache'],
  [hybridgrid, 'hgbuild'],
])
const IN_FLIGHT = 8
/** Programs for each core that want all of it. */
const BUSY_TIMES = 2
/**
 * A round's value is the median of so many runs, after some that warm up: as many as a build has files before most of it,
 * for all contenders, of which one is compiled while it runs.
 */
const RUNS = { hit: 30, miss: 15, warmup: 30 }
const LARGE_RUNS = 20
const RUNS_IN_FLIGHT = 5
const QUICK_RUNS = { hit: 10, miss: 8, warmup: 15 }

const QUESTION =
  'One command, repeated by hyperfine on a client with one worker, without quotas. The source changes before each remote compile. A busy machine runs two other programs per core.'

/** What one compile costs when everything is warm. */
export const singleFile: Suite = {
  name: 'single-file',
  title: 'One file, everything warm',
  question: QUESTION,
  quick: { title: 'One small file, everything warm', question: QUESTION },
  rounds: { full: 3, quick: 1 },
  contenders: [...new Set([...HIT_CONTENDERS, ...MISS_CONTENDERS])],
  packages: { hyperfine: 'hyperfine', 'dpkg-source': 'dpkg-dev' },
  run: (options) =>
    onField({ hosts: 2, jobs: 2 }, async function* (deployments, field) {
      async function* table(source: SingleSource, init: SourceTableInit) {
        if (!options.wants(init.title)) return
        options.say(init.title)
        yield await sourceTable(deployments, field, source, init, options)
      }
      const { folder } = field.client
      const hello = await helloSource(folder)
      const { miss, hit, warmup } = options.quick ? QUICK_RUNS : RUNS
      yield* table(hello, {
        title: 'hello.c: remote miss, one worker',
        kind: 'miss',
        contenders: MISS_CONTENDERS,
        runs: miss,
        warmup,
      })
      const hits = { kind: 'hit', contenders: HIT_CONTENDERS, runs: hit, warmup } as const
      yield* table(hello, { ...hits, title: 'hello.c: local hit' })
      const caches = { ...hits, contenders: HIT_CONTENDERS.filter((each) => each !== plain) }
      yield* table(hello, {
        ...caches,
        title: 'hello.c: local hit, typed as `hgbuild gcc` and `ccache gcc`',
        prefixes: PREFIXES,
      })
      yield* table(hello, {
        ...caches,
        title: 'the same with a prebuilt package, whose `hgbuild` is the launcher',
        prefixes: new Map([...PREFIXES, [hybridgrid, launcherFile]]),
      })
      const busy = busyMachine(BUSY_TIMES * cpus().length)
      try {
        const title = `hello.c: local hit, busy machine, ${IN_FLIGHT} in flight`
        yield* table(hello, { ...caches, title, runs: RUNS_IN_FLIGHT, warmup: 1, inFlight: IN_FLIGHT })
      } finally {
        await busy.end()
      }
      if (options.quick) return
      const large = { ...caches, runs: LARGE_RUNS, warmup: 3 }
      const title = 'server.c: local hit'
      if (options.wants(title)) yield* table(await serverSource(folder), { ...large, title })
    }),
}
