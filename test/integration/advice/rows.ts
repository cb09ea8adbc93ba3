import type { Row } from './row.ts'
import { BUILD_ROWS } from './rows-of-builds.ts'
import { COMPATIBLE_ROWS } from './rows-of-compatible-compilers.ts'
import { LOCAL_ROWS } from './rows-of-local-compiles.ts'
import { MACHINE_ROWS } from './rows-of-machines.ts'
import { MISS_ROWS } from './rows-of-misses.ts'
import { NETWORK_ROWS } from './rows-of-networks.ts'
import { STORAGE_ROWS } from './rows-of-storage.ts'
import { TOOL_ROWS } from './rows-of-tools.ts'
import { WORKER_ROWS } from './rows-of-workers.ts'

/** All rows, by the heading of their tests. */
export const ROWS: Readonly<Record<string, readonly Row[]>> = {
  'local compiles': LOCAL_ROWS,
  'cache misses': MISS_ROWS,
  builds: BUILD_ROWS,
  'other tools': TOOL_ROWS,
  machines: MACHINE_ROWS,
  workers: WORKER_ROWS,
  'compatible compilers': COMPATIBLE_ROWS,
  networks: NETWORK_ROWS,
  storage: STORAGE_ROWS,
}
