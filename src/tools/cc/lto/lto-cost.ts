import type { CostSample } from '../../../scheduler/placing/job-costs.ts'

/** The first estimate for LTO bytecode, measured with gcc at -O3. */
export const LTO_COST: CostSample = { cpuMs: 2_000, bytes: 250_000, compiles: 1 }
