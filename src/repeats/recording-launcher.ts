import type { Content } from '../base/data/content.ts'
import type { CheckableFile } from '../cache/store/blob-store.ts'
import type { LauncherConnection, LauncherHello } from '../execution/calls/launcher-connection.ts'

export type RecordedCommand =
  | {
      readonly type: 'write'
      readonly path: string
      readonly mode: number
      readonly content: Content
      readonly from: CheckableFile | undefined
    }
  | { readonly type: 'print'; readonly stream: 'stdout' | 'stderr'; readonly bytes: Uint8Array }

/** Stands in for a call's launcher, and keeps what it is told to write and print. Any other command throws. */
export class RecordingLauncher implements LauncherConnection {
  readonly hello: LauncherHello
  readonly closed = new AbortController().signal
  readonly isRecording = true
  readonly commands: RecordedCommand[] = []
  /** Whether it got a command that a record cannot hold. The caller may have caught the error. */
  hasRefused = false

  constructor(hello: LauncherHello) {
    this.hello = hello
  }

  async write(path: string, mode: number, content: Content, from?: CheckableFile): Promise<void> {
    this.commands.push({ type: 'write', path, mode, content, from })
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    this.commands.push({ type: 'print', stream, bytes: typeof text === 'string' ? Buffer.from(text) : text })
  }

  async exit(code: number): Promise<boolean> {
    return code === 0 || this.#refuse()
  }

  readonly #refuse = (): never => {
    this.hasRefused = true
    throw new Error('a call record cannot hold this command')
  }
  readonly commit = this.#refuse
  readonly temporary = this.#refuse
  readonly run = async (): Promise<never> => this.#refuse()
  readonly sees = this.run
  readonly become = this.run
}
