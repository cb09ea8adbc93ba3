import type { SuiteDescription } from '../document/bench-document.ts'
import type { MainSuite } from '../main-suites/main-suite.ts'
import type { Suite } from '../suite.ts'
import { bucketSuite } from './bucket.ts'
import { buildStartSuite } from './build-start.ts'
import { commandsSuite } from './commands.ts'
import { cudaSuite } from './cuda.ts'
import { dailyUseSuite } from './daily-use.ts'
import { DESK_SUITES } from './desk.ts'
import { FIRST_HITS_SUITES } from './first-hits.ts'
import { historiesSuite } from './histories.ts'
import { incrementalSuite } from './incremental.ts'
import { kernelSuite } from './kernel.ts'
import { cmakeSuite, largerCmakeSuite, redisSuite, serialSuite } from './main-suites.ts'
import { memory } from './memory.ts'
import { noPeers } from './no-peers.ts'
import { packagesSuite } from './packages.ts'
import { REPLAYED_SUITES } from './replayed.ts'
import { ripgrepSuite } from './rust.ts'
import { sending } from './sending.ts'
import { singleFile } from './single-file.ts'
import { warmRebuild } from './warm-rebuild.ts'
import { worktree } from './worktree.ts'

/** What plain `npm run bench` runs. */
export const MAIN_SUITES: readonly MainSuite[] = [cmakeSuite, largerCmakeSuite, redisSuite, serialSuite, ...DESK_SUITES]

/** These run on request. */
export const OTHER_SUITES: readonly Suite[] = [
  kernelSuite,
  singleFile,
  sending,
  warmRebuild,
  historiesSuite,
  incrementalSuite,
  noPeers,
  buildStartSuite,
  dailyUseSuite,
  memory,
  worktree,
  ...FIRST_HITS_SUITES,
  bucketSuite,
  commandsSuite,
  packagesSuite,
  ripgrepSuite,
  cudaSuite,
  ...REPLAYED_SUITES,
]

/** All suites, in the order of the document. */
export const SUITES: readonly SuiteDescription[] = [...MAIN_SUITES, ...OTHER_SUITES]
