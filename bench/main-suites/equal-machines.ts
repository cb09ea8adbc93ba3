import { openField } from '../field.ts'
import { MACHINE_SHARE, type Setting } from './main-suite.ts'

const JOBS_PER_WORKER = 2

/** Linux machines of equal speed, with one core each. */
export const equalMachines: Setting = {
  packages: {},
  open: async ({ machines, sendOnly }) =>
    openField({ hosts: machines, quota: MACHINE_SHARE, jobs: JOBS_PER_WORKER, clientJobs: sendOnly ? 0 : 1 }),
}
