import { join } from 'node:path'
import type { ContenderDescription } from './contender.ts'

/** Read by Python when it starts; see there. */
export const PUMP_REPAIR = join(import.meta.dirname, 'pump-repair')

/** Sends sources and headers, so that the workers preprocess too. Only the replay starts it. */
export const distccPump: ContenderDescription = {
  name: 'distcc pump',
  packages: { 'distcc-pump': 'distcc-pump', '/usr/share/doc/liblzo2-2': 'liblzo2-2' },
  version: ['distcc', '--version'],
  settings: [
    "Debian 12's include server cannot work with its Python 3.11; three of its functions are put right (`bench/contenders/pump-repair`), or there would be nothing to measure",
  ],
}
