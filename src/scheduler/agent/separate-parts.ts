import { LAUNCHER_FILES_MAX, PRINTED_MAX_BYTES } from '../../base/limits.ts'
import type { SeenPlace } from '../../base/seen-places.ts'
import { Slots } from '../../base/slots.ts'
import type { LocalLimit } from '../execution/call.ts'
import { printed } from '../remote/remote-result.ts'
import {
  type ChildRequest,
  type ChildResult,
  type LauncherConnection,
  type LauncherHello,
  printAll,
} from './launcher-connection.ts'

/** How many parts of a call may run at once, and how many it may have. */
export interface PartsBounds {
  readonly atOnce: number
  readonly inAll: number
}

/** Enough to keep some peers busy. A compile writes an object and a dependency file. */
const COMPILES: PartsBounds = { atOnce: 4, inAll: LAUNCHER_FILES_MAX / 2 }
/** Dependency lists write no files. */
export const LISTS: PartsBounds = { atOnce: 8, inAll: Number.POSITIVE_INFINITY }

/**
 * Has `serve` run each of `lines` as a call of its own, side by side. Then ends the launcher as the whole call would
 * have, with the parts' output in order after whatever `announce` prints. False if the call has to run as one after
 * all; nothing was printed then.
 */
export async function serveParts(
  launcher: LauncherConnection,
  lines: readonly (readonly string[])[],
  serve: ServePart,
  bounds: PartsBounds = COMPILES,
  announce: () => void = () => undefined,
): Promise<boolean> {
  const parts = await runParts(launcher, lines, serve, bounds)
  if (parts === undefined) return false
  announce()
  for (const part of parts) await part.flush()
  return launcher.exit(Math.max(...parts.map(({ exitCode = 0 }) => exitCode)))
}

type ServePart = (part: LauncherConnection, at: number, localLimit: LocalLimit) => Promise<unknown>

/** Runs the parts of a call, and returns them with their files and output held back. Undefined if the call has to run as one. */
export async function runParts(
  launcher: LauncherConnection,
  lines: readonly (readonly string[])[],
  serve: ServePart,
  { atOnce, inAll }: PartsBounds = COMPILES,
): Promise<readonly Pick<PartLauncher, 'exitCode' | 'flush'>[] | undefined> {
  if (lines.length > inAll) return undefined
  const cancelled = new AbortController()
  const signal = AbortSignal.any([launcher.closed, cancelled.signal])
  const giveUp = () => cancelled.abort(new Error('it has to be one call'))
  // The driver takes its sources in turn, so `-j` allows the whole call one process. `children` enforces that. `jobs`
  // keeps the parts from holding local slots while they wait for their turn, and tells placement to prefer peers.
  const [children, jobs] = [oneAtATime(), oneAtATime()]
  const parts = lines.map((args) => new PartLauncher({ launcher, children }, args, signal, giveUp))
  const waiting = parts.entries()
  const serveSome = async () => {
    for (const [at, part] of waiting) if (!signal.aborted) await serve(part, at, jobs)
  }
  await Promise.all(Array.from({ length: atOnce }, serveSome))
  launcher.closed.throwIfAborted()
  // The driver would print its own messages once, not once for each part.
  const isWhole = parts.every(({ exitCode, hasDriverMessage }) => exitCode !== undefined && !hasDriverMessage)
  return isWhole && !signal.aborted ? parts : undefined
}

function oneAtATime(): LocalLimit {
  const slots = new Slots(1)
  return {
    hold: async (work, signal) => {
      const slot = await slots.acquire(signal)
      try {
        return await work()
      } finally {
        slot.release()
      }
    },
    room: (idleCores) => Math.min(idleCores, slots.free - slots.waiting),
  }
}

type Printed = readonly [stream: 'stdout' | 'stderr', text: string | Uint8Array]
type Written = readonly [path: string, mode: number, bytes: Uint8Array]

/** The launcher of one part of a call. Its files and output are held back until all parts have ended. */
class PartLauncher implements LauncherConnection {
  readonly hello: LauncherHello
  readonly closed: AbortSignal
  readonly pid: LauncherConnection['pid']
  readonly suspension: LauncherConnection['suspension']
  readonly #launcher: LauncherConnection
  readonly #children: LocalLimit
  readonly #giveUp: () => void
  readonly #printed: Printed[] = []
  readonly #written: Written[] = []
  #exitCode: number | undefined

  /** `signal` cancels this part. `giveUp` cancels all parts, so that the call runs as one. */
  constructor(
    { launcher, children }: { readonly launcher: LauncherConnection; readonly children: LocalLimit },
    args: readonly string[],
    signal: AbortSignal,
    giveUp: () => void,
  ) {
    this.#launcher = launcher
    this.#children = children
    this.pid = launcher.pid
    this.suspension = launcher.suspension
    this.#giveUp = giveUp
    this.hello = { ...launcher.hello, args: [...args] }
    this.closed = signal
  }

  /** Undefined if the part did not end as a compile of its own. */
  get exitCode(): number | undefined {
    return this.#exitCode
  }

  /** Whether the compiler driver itself printed a message, in any language: `gcc: warning: …`. */
  get hasDriverMessage(): boolean {
    return this.#printed.some(([, text]) => DRIVER.test(Buffer.from(text).toString('latin1').replace(COLOURS, '')))
  }

  /** Has the real launcher write and print what was held back. */
  async flush(): Promise<void> {
    for (const [path, mode, bytes] of this.#written) await this.#launcher.write(path, mode, bytes)
    for (const [stream, text] of this.#printed) this.#launcher.print(stream, text)
  }

  async run(request: ChildRequest): Promise<ChildResult | undefined> {
    const signal = request.signal === undefined ? this.closed : AbortSignal.any([this.closed, request.signal])
    const child = await this.#children.hold(() => this.#launcher.run({ ...request, signal }), signal)
    this.closed.throwIfAborted()
    return child
  }

  sees(places: readonly SeenPlace[]): Promise<boolean> {
    return this.#launcher.sees(places)
  }

  async become(argv: readonly string[]): Promise<void> {
    const child = await this.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
    const { stderrIsTerminal } = this.hello
    // At a terminal, the compiler would have formatted its diagnostics differently.
    if (child?.exitCode === undefined || (stderrIsTerminal && printed(child))) {
      this.#giveUp()
      return
    }
    printAll(this, child)
    await this.exit(child.exitCode)
  }

  async write(path: string, mode: number, bytes: Uint8Array): Promise<void> {
    this.#written.push([path, mode, bytes])
  }

  commit(): void {
    this.#giveUp() // Only a call that links commits early, and a part cannot link.
  }

  temporary(path: string): void {
    this.#launcher.temporary(path)
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    this.#printed.push([stream, text])
  }

  async exit(code: number): Promise<boolean> {
    if (code > SIGNALLED) this.#giveUp() // The signal may have been meant for the whole call.
    this.#exitCode = code
    return true
  }
}

/** The exit code of a process that a signal ended is this plus the signal's number. */
const SIGNALLED = 128
/** Messages of the compiler proper (`cc1: …`) do not count, because it runs once for each source anyway. */
const DRIVER = /^(?!cc1(?:plus)?: )[\w+-]*(?:cc|\+\+|clang)[-\w]*(?:\.\d+)*: /m
const COLOURS = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*[mK]`, 'g')
