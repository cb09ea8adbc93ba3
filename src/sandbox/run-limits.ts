import {
  COMPILE_ARGUMENTS_MAX_BYTES,
  COMPILE_CPU_MAX_SECONDS,
  COMPILE_DISK_MAX_BYTES,
  COMPILE_FILES_MAX,
  COMPILE_MEMORY_MAX_BYTES,
  COMPILE_OPEN_FILES_MAX,
  COMPILE_PROCESSES_MAX,
  COMPILE_WALL_MAX_MS,
  INPUT_MAX_BYTES,
  OUTPUT_MAX_BYTES,
  POOL_IDLE_MS,
  POOL_MAX_BYTES,
  PRINTED_MAX_BYTES,
} from '../base/limits/limits.ts'

/** The limits for a peer's compile. Memory, file size, open files and CPU are per process; the rest are per run. */
export const RUN_LIMITS = {
  wallMs: COMPILE_WALL_MAX_MS,
  cpuSeconds: COMPILE_CPU_MAX_SECONDS,
  memoryBytes: COMPILE_MEMORY_MAX_BYTES,
  fileBytes: OUTPUT_MAX_BYTES,
  processes: COMPILE_PROCESSES_MAX,
  openFiles: COMPILE_OPEN_FILES_MAX,
  /** The total size and number of files. Enforced only for confined runs. */
  diskBytes: COMPILE_DISK_MAX_BYTES,
  files: COMPILE_FILES_MAX,
  /** The combined size of the arguments, environment, compiler path and working directory. */
  argumentBytes: COMPILE_ARGUMENTS_MAX_BYTES,
  inputBytes: INPUT_MAX_BYTES,
  outputBytes: OUTPUT_MAX_BYTES,
  /** stdout and stderr, each. */
  printedBytes: PRINTED_MAX_BYTES,
  /** The size of the files kept for one client's later runs, and how long they outlast its last one. */
  poolBytes: POOL_MAX_BYTES,
  poolIdleMs: POOL_IDLE_MS,
}

export type RunLimits = Readonly<typeof RUN_LIMITS>
