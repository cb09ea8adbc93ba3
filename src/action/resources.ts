/**
 * What an action needs, if that is much more than a compile. Such an action is heavy: it gives way when a worker runs out of
 * memory.
 */
export interface Resources {
  /** They replace a worker's usual limits. Only the native sandbox supports that. */
  readonly limits: { readonly wallMs: number; readonly cpuSeconds: number; readonly memoryBytes: number }
  /** The peak memory to expect until an action with this same record has been measured. */
  readonly expectedMemoryBytes: number
}
