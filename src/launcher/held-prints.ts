import { writeSync } from 'node:fs'
import { errnoOf } from '../base/errors.ts'
import { LAUNCHER_PRINT_MAX_BYTES } from '../base/limits/limits.ts'
import { malformed } from '../protocols/launcher-fields.ts'

/**
 * Buffers output until no fallback compile can follow, so that diagnostics are never printed twice. Mirrors prints.c.
 */
export class HeldPrints {
  #held: { readonly descriptor: number; readonly bytes: Uint8Array }[] = []
  #heldBytes = 0

  hold(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.#heldBytes += bytes.length
    if (this.#heldBytes > LAUNCHER_PRINT_MAX_BYTES) throw malformed('too much to print')
    this.#held.push({ descriptor: DESCRIPTORS[stream], bytes: Uint8Array.from(bytes) })
  }

  forget(): void {
    this.#held = []
    this.#heldBytes = 0
  }

  /** Like a compiler, it ignores errors on stderr. If stdout fails, it says so and returns false. */
  release(): boolean {
    let isWhole = true
    for (const { descriptor, bytes } of this.#held)
      if (!printAll(descriptor, bytes) && descriptor === DESCRIPTORS.stdout) isWhole = false
    this.forget()
    if (!isWhole) printAll(DESCRIPTORS.stderr, Buffer.from('hgbuild: error: cannot write to standard output\n'))
    return isWhole
  }
}

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const

/** Writes synchronously to any kind of stream. Returns false after an error. */
export function printAll(descriptor: number, bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; ) {
    try {
      at += writeSync(descriptor, bytes, at)
    } catch (error) {
      if (errnoOf(error) !== 'EAGAIN') return false
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FULL_PIPE_MS)
    }
  }
  return true
}

/** The retry interval for a full stream that another process made non-blocking. */
const FULL_PIPE_MS = 2
