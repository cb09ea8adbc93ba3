import { rm, writeFile } from 'node:fs/promises'
import { PRINTED_MAX_BYTES } from '../../base/limits.ts'
import {
  type ChildRequest,
  type ChildResult,
  type LauncherConnection,
  type LauncherHello,
  printAll,
} from '../agent/launcher-connection.ts'
import { printed } from '../remote/remote-result.ts'
import type { Lanes } from './lanes.ts'

/** The launcher of one job of a batch. It writes files at once, and holds back what is printed for the job's stand-in. */
export class BatchLauncher implements LauncherConnection {
  readonly hello: LauncherHello
  readonly closed: AbortSignal
  readonly pid: LauncherConnection['pid']
  readonly suspension: LauncherConnection['suspension']
  readonly #lanes: Pick<Lanes, 'run'>
  readonly #printed = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] }
  #exitCode: number | undefined
  #writeFailed = false

  constructor(
    lanes: Pick<Lanes, 'run'>,
    { hello, pid, suspension }: Pick<LauncherConnection, 'hello' | 'pid' | 'suspension'>,
    cancelled: AbortSignal,
  ) {
    this.#lanes = lanes
    this.hello = hello
    this.pid = pid
    this.suspension = suspension
    this.closed = cancelled
  }

  /** What the job printed. Undefined unless it has succeeded. */
  get success(): Pick<ChildResult, 'stdout' | 'stderr'> | undefined {
    const { stdout, stderr } = this.#printed
    return this.#exitCode === 0 ? { stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr) } : undefined
  }

  async run(request: ChildRequest): Promise<ChildResult | undefined> {
    const signal = request.signal === undefined ? this.closed : AbortSignal.any([this.closed, request.signal])
    const child = await this.#lanes.run({ ...request, signal })
    this.closed.throwIfAborted()
    return child
  }

  async become(argv: readonly string[]): Promise<void> {
    const child = await this.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
    // At a terminal, the compiler would have formatted its diagnostics differently.
    if (child?.exitCode === undefined || (this.hello.stderrIsTerminal && printed(child))) return
    printAll(this, child)
    await this.exit(child.exitCode)
  }

  async write(path: string, mode: number, bytes: Uint8Array): Promise<void> {
    try {
      await rm(path, { force: true })
      // The directory is shared with other users, who could put a symlink there.
      await writeFile(path, bytes, { flag: 'wx', mode: mode & ~this.hello.umask })
    } catch {
      this.#writeFailed = true
    }
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    this.#printed[stream].push(Buffer.from(text))
  }

  async exit(code: number): Promise<boolean> {
    const isWritten = !this.#writeFailed
    this.#writeFailed = false
    if (isWritten) this.#exitCode = code
    else this.#printed.stdout.length = this.#printed.stderr.length = 0
    return isWritten
  }

  /** A link is split only if its launcher has the node's view of the files. */
  async sees(): Promise<boolean> {
    return true
  }

  /** The batch renames and removes the files of its jobs. */
  commit(): void {}

  temporary(): void {}
}
