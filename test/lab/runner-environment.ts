const NAMES = [
  'NODE_COMPILE_CACHE',
  'HG_OVERDUE_MARGIN_MS',
  'HG_FIXED_LOAD',
  'HG_WORK_ON_BATTERY',
  'HG_IDLE_PREPROCESSING',
  'HG_LAUNCHER_HITS',
]

/** The variables that `test/runner/run.ts` sets for all nodes and commands. Benchmarks and files that run alone have none. */
export const RUNNER_ENVIRONMENT: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(process.env).flatMap(([name, value]) => (NAMES.includes(name) && value ? [[name, value]] : [])),
)
