import type { SuiteDescription } from '../document/bench-document.ts'
import type { MainSuite } from '../main-suites/main-suite.ts'
import type { Suite } from '../suite.ts'
import { clangTidy } from './clang-tidy.ts'
import { DESK_SUITES } from './desk.ts'
import { editThinkMake } from './edit-think-make.ts'
import { heavyHeaders } from './heavy-headers.ts'
import { idleMesh } from './idle-mesh.ts'
import { lastRelease } from './last-release.ts'
import { curlSuite, fourCoresSuite, redisSuite, SERIAL_SUITES } from './main-suites.ts'
import { memory } from './memory.ts'
import { noPeers } from './no-peers.ts'
import { oneAddress } from './one-address.ts'
import { REPLAYED_SUITES } from './replayed.ts'
import { RUST_SUITES } from './rust.ts'
import { scaling } from './scaling.ts'
import { sending } from './sending.ts'
import { shippedCompiler } from './shipped-compiler.ts'
import { singleFile } from './single-file.ts'
import { storage } from './storage.ts'
import { warmRebuild } from './warm-rebuild.ts'
import { weakClient } from './weak-client.ts'
import { worktree } from './worktree.ts'

/** What plain `npm run bench` runs. */
export const MAIN_SUITES: readonly MainSuite[] = [
  redisSuite,
  curlSuite,
  fourCoresSuite,
  ...SERIAL_SUITES,
  ...DESK_SUITES,
]

/** These run on request. */
export const OTHER_SUITES: readonly Suite[] = [
  singleFile,
  lastRelease,
  shippedCompiler,
  sending,
  scaling,
  weakClient,
  warmRebuild,
  editThinkMake,
  noPeers,
  heavyHeaders,
  memory,
  idleMesh,
  oneAddress,
  worktree,
  storage,
  clangTidy,
  ...RUST_SUITES,
  ...REPLAYED_SUITES,
]

/** All suites, in the order of the document. */
export const SUITES: readonly SuiteDescription[] = [...MAIN_SUITES, ...OTHER_SUITES]
