import { announcedReason, type LocalReason } from '../../../src/action/local-reason.ts'
import type { CheckableFile } from '../../../src/cache/store/blob-store.ts'
import type {
  ChildRequest,
  ChildResult,
  LauncherConnection,
  LauncherHello,
} from '../../../src/execution/calls/launcher-connection.ts'
import { reasonText } from '../../../src/tools/reasons.ts'

/** That of the node, too. */
export const FILE_VIEW = 'mnt:[1] 2:3'

/** A launcher that writes down what it is told. */
export class FakeLauncher implements LauncherConnection {
  readonly hello: LauncherHello
  /** Every verb, as one line each. */
  readonly verbs: string[] = []
  /** Those of the files it is to write. */
  readonly rights: number[] = []
  /** The files that it is to copy those from. */
  readonly copied: string[] = []
  /** What it was asked whether it finds it, too, and what it says to that. */
  readonly compared: string[] = []
  seesAll = true
  readonly #closing = new AbortController()
  readonly #children: (request: ChildRequest) => Partial<ChildResult> | undefined
  /** What `exit` answers, one after the other; then true. */
  readonly writeResults: boolean[] = []

  constructor(
    args: readonly string[],
    env: readonly string[] = [],
    children: (request: ChildRequest) => Partial<ChildResult> | undefined = () => ({}),
    stderrIsTerminal = false,
  ) {
    this.#children = children
    this.hello = {
      type: 'hello',
      version: 3,
      stderrIsTerminal,
      announcesPlace: true,
      umask: 0o022,
      fileView: FILE_VIEW,
      cwd: '/home/ada/project',
      tool: 'gcc',
      compiler: '/usr/bin/gcc',
      args,
      env: ['LC_ALL=C.UTF-8', ...env],
    }
  }

  get closed(): AbortSignal {
    return this.#closing.signal
  }

  /** The user pressed Ctrl-C. */
  interrupt(): void {
    this.#closing.abort(new Error('interrupted'))
  }

  async run(request: ChildRequest): Promise<ChildResult | undefined> {
    this.verbs.push(`run ${request.argv.join(' ').replace(/hg-[0-9a-f]+\.d/, 'hg-X.d')}`)
    const result = this.#children(request)
    if (result === undefined) return undefined
    const none = new Uint8Array()
    return { exitCode: 0, signal: undefined, stdout: none, stderr: none, overflowed: false, cpuMs: 1, ...result }
  }

  async sees(pathStates: readonly string[]): Promise<boolean> {
    this.compared.push(...pathStates)
    return this.seesAll && !this.#closing.signal.aborted
  }

  async become(argv: readonly string[]): Promise<void> {
    this.verbs.push(`exec ${argv.join(' ')}`)
    this.#closing.abort(new Error('ended'))
  }

  async write(path: string, mode: number, bytes: Uint8Array, from?: CheckableFile): Promise<void> {
    this.rights.push(mode)
    if (from !== undefined) this.copied.push(from.path)
    this.verbs.push(`write ${path.replace(/hg-[0-9a-f]+/, 'hg-X')} ${Buffer.from(bytes).toString()}`)
  }

  commit(): void {
    this.verbs.push('commit')
  }

  temporary(path: string): void {
    this.verbs.push(`temporary ${path.replace(/hg-[0-9a-f]+/, 'hg-X')}`)
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    this.verbs.push(`print ${stream} ${Buffer.from(text).toString().trim()}`)
  }

  async exit(code: number): Promise<boolean> {
    this.verbs.push(`exit ${code}`)
    return this.writeResults.shift() ?? true
  }
}

/** The verb of a launcher that says of a single compile why it stayed. */
export function printedLocal(reason: LocalReason): string {
  return `print stderr ${announcedReason(reason, reasonText(reason, 'cc')).trim()}`
}

/** What a launcher is told for a local run that the compiler is to confirm. */
export function confirmedRun(args: readonly string[]): readonly string[] {
  return ['temporary /tmp/hg-X.d', `run /usr/bin/gcc -MD -MF /tmp/hg-X.d -Wdate-time ${args.join(' ')}`]
}
