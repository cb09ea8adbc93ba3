import { setFlagsFromString } from 'node:v8'
import { LARGE_MEMORY_MIN_BYTES } from '../../base/limits/limits.ts'
import { memoryBytes } from '../../node/machine/machine-memory.ts'

/** The V8 of Node 26. A later version may lack a flag, and would then warn on stderr. */
const SUPPORTED_V8 = /^14\./

/**
 * Tunes V8 in the node's process to use less memory and CPU. Other settings save nothing per compile: inlining,
 * cached bytecode, a larger young generation and huge pages.
 */
export function tuneV8(v8Version: string = process.versions.v8, memory: number = memoryBytes()): void {
  const isLarge = memory >= LARGE_MEMORY_MIN_BYTES
  limitHeapGrowth(isLarge ? 60 : 30)
  if (!SUPPORTED_V8.test(v8Version)) return
  // Otherwise the buffers that a minor collection has found dead still count towards the next full one.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping')
  // Ten times the defaults. In a node's first build, the top tier costs more CPU time than its code saves.
  setFlagsFromString('--invocation-count-for-turbofan=30000 --invocation-count-for-osr=5000')
  // On busy cores, finished jobs of the middle tier would pile up. Its threads then keep 30 MB more.
  setFlagsFromString('--no-maglev-destroy-on-background')
  // V8 would put a call's short-lived objects among those that the caches keep. Their gaps take 40 MB in a large build.
  setFlagsFromString('--no-allocation-site-pretenuring')
  // The main thread has its heap by now. Other threads would take the same sizes, which costs each 15 MB.
  setFlagsFromString('--min-semi-space-size=1 --max-semi-space-size=1 --initial-old-space-size=0')
  if (isLarge) countBuffersAsHeap()
}

/**
 * Makes V8 count buffers towards the heap limit. Otherwise every 64 MiB of buffers, mostly socket traffic, triggers a
 * full collection: once per 30 compiles. It raises the peak of a build, so it is off on small machines.
 */
function countBuffersAsHeap(): void {
  setFlagsFromString('--external-memory-accounted-in-global-limit')
}

/**
 * On a large machine, V8 lets the heap grow to four times its live data before it collects garbage. `--efficiency-mode`
 * would defeat this limit, because the heap doubles while the main thread marks it. At 30 %, full collections take about a
 * tenth of a busy client's CPU time.
 */
function limitHeapGrowth(percent: number): void {
  setFlagsFromString(`--heap-growing-percent=${percent}`)
}
