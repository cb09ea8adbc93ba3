import assert from 'node:assert'
import { bytesOf, type Content } from '../../base/data/content.ts'
import type { PathState } from '../../base/files/path-states.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { CheckableFile } from '../../cache/store/blob-store.ts'
import {
  type ChildRequest,
  type ChildResult,
  type LauncherConnection,
  type LauncherHello,
  printAll,
  showsOrder,
} from './launcher-connection.ts'

/** What a call would have had its launcher write and print. */
export interface BufferedOutput {
  readonly files: readonly { readonly path: string; readonly mode: number; readonly bytes: Uint8Array }[]
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
}

export interface BufferedResult extends BufferedOutput {
  readonly exitCode: number
}

export interface BufferedLauncherInit {
  /** The program, if it is not the real launcher's. */
  readonly compiler?: string
  readonly tool?: string
  readonly args: readonly string[]
  /** Cancels the call and kills its children. It must also abort when the real launcher closes. */
  readonly signal: AbortSignal
  /** Runs a child of the real launcher. */
  readonly run: LauncherConnection['run']
  /** Converts what a child printed. The call is then told that it has no terminal. */
  readonly capture?: ((child: ChildResult) => ChildResult) | undefined
  /** Replaces the real launcher's `become` after `release`. */
  readonly become?: LauncherConnection['become']
}

/**
 * A launcher that holds back files, messages and the exit code, so that its call can be cancelled or combined with others.
 * It serves the parts of a split call, and a local attempt that races a peer. Its children write their own files.
 */
export class BufferedLauncher implements LauncherConnection {
  readonly hello: LauncherHello
  readonly closed: AbortSignal
  readonly abandoned: LauncherConnection['abandoned']
  readonly pid: LauncherConnection['pid']
  readonly suspension: LauncherConnection['suspension']
  readonly #real: LauncherConnection
  readonly #init: BufferedLauncherInit
  readonly #files: BufferedOutput['files'][number][] = []
  readonly #printed = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] }
  #exitCode: number | undefined
  #isReleased = false

  constructor(real: LauncherConnection, init: BufferedLauncherInit) {
    this.#real = real
    this.#init = init
    const { compiler = real.hello.compiler, tool = real.hello.tool, args, capture } = init
    this.hello = { ...real.hello, compiler, tool, args, stderrIsTerminal: real.hello.stderrIsTerminal && !capture }
    this.closed = init.signal
    this.abandoned = real.abandoned
    this.pid = real.pid
    this.suspension = real.suspension
  }

  /** Undefined if the call has not ended, or if its output could not be captured as the user would have seen it. */
  result(): BufferedResult | undefined {
    return this.#exitCode === undefined ? undefined : { ...this.#output(), exitCode: this.#exitCode }
  }

  get heldFiles(): LauncherConnection['heldFiles'] {
    return this.#isReleased ? undefined : new Map(this.#files.map(({ path, bytes }) => [path, bytes]))
  }

  /** Passes what was held back to the real launcher, and all further commands too. */
  async release(): Promise<void> {
    if (this.#isReleased) return
    this.#isReleased = true
    await replay(this.#real, this.#output())
  }

  async run(request: ChildRequest): Promise<ChildResult | undefined> {
    const signal = request.signal === undefined ? this.closed : AbortSignal.any([this.closed, request.signal])
    const child = await this.#init.run({ ...request, signal })
    this.closed.throwIfAborted()
    return child && (this.#init.capture?.(child) ?? child)
  }

  async become(argv: readonly string[]): Promise<void> {
    const request = { argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES } as const
    const child = this.#isReleased ? undefined : await this.run(request)
    // At a terminal, the program would have formatted its diagnostics differently.
    const isAlike = !this.hello.stderrIsTerminal || (child?.stdout.length === 0 && child.stderr.length === 0)
    if (child?.exitCode !== undefined && isAlike && !showsOrder(this.hello, child)) {
      printAll(this, child)
      await this.exit(child.exitCode)
    } else if (this.#isReleased) await (this.#init.become?.(argv) ?? this.#real.become(argv))
  }

  async write(path: string, mode: number, content: Content, from?: CheckableFile): Promise<void> {
    if (this.#isReleased) await this.#real.write(path, mode, content, from)
    else this.#files.push({ path, mode, bytes: bytesOf(content) })
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    if (this.#isReleased) this.#real.print(stream, text)
    else this.#printed[stream].push(typeof text === 'string' ? Buffer.from(text) : text)
  }

  async exit(code: number): Promise<boolean> {
    this.#exitCode = code
    return !this.#isReleased || this.#real.exit(code)
  }

  commit(): void {
    assert(this.#isReleased, 'files that are held back cannot be committed')
    this.#real.commit()
  }

  sees(pathStates: readonly PathState[]): Promise<boolean> {
    return this.#real.sees(pathStates)
  }

  temporary(path: string): void {
    this.#real.temporary(path)
  }

  #output(): BufferedOutput {
    const { stdout, stderr } = this.#printed
    return { files: this.#files, stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr) }
  }
}

/** Has a launcher write and print what was held back. */
export async function replay(launcher: LauncherConnection, output: BufferedOutput): Promise<void> {
  for (const { path, mode, bytes } of output.files) await launcher.write(path, mode, bytes)
  printAll(launcher, output)
}
