import assert from 'node:assert/strict'
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fillPackage } from '../../../scripts/packages/fill-package.ts'
import { PACKAGE_TARGETS } from '../../../scripts/packages/package-targets.ts'
import { agentAddress } from '../../../src/base/launcher/agent-address.ts'
import { type CommandOptions, describeResult, type Running, startCommand } from '../../lab/command.ts'
import { flushScript } from '../../lab/flush-script.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { packagesMissing, WINE, wineMissing } from '../../setup/prepared-packages.ts'
import { windowsCompiler } from '../../setup/windows-compiler.ts'
import { windowsMake } from '../../setup/windows-make.ts'

const SOURCE = join(import.meta.dirname, '../../..')
const WINE_SERVER = '/usr/lib/wine/wineserver'
/** Only ends a command that hangs. */
const COMMAND_MAX_MS = 1_800_000

/** Why there is no Windows here; false where there is one. */
export function windowsMissing(): string | false {
  return packagesMissing() || wineMissing()
}

export interface Said {
  readonly exitCode: number | undefined
  readonly stdout: string
  readonly stderr: string
}

/** Where Wine runs: a host of a lab, or this machine. */
export interface WineHost {
  /** For what Windows has on its disks. */
  readonly folder: string
  readonly env: Readonly<Record<string, string>>
  spawn(argv: readonly string[], options: CommandOptions): Running
}

const THIS_MACHINE: WineHost = {
  folder: tmpdir(),
  env: { HG_MDNS: 'off', HG_FIXED_LOAD: '0', HG_OVERDUE_MARGIN_MS: '60000' },
  spawn: startCommand,
}

export interface WindowsInit {
  readonly host?: WineHost
  /** The root of its MinGW. */
  readonly gcc?: string
  /** The unpacked package. By default, one is made. */
  readonly program?: string
}

type Variables = Readonly<Record<string, string>>

/**
 * A machine with Windows, as Wine has one: `P:` is the package for Windows, `X:` has a gcc, a make, and what tests work with. Both are
 * folders of its host.
 */
export class WindowsMachine {
  /** `X:\work`. */
  readonly work: string
  readonly programFiles: string
  /** The directories of PATH, to which a test may add. */
  readonly path = ['P:\\bin', 'X:\\make', 'X:\\bin']
  readonly #host: WineHost
  readonly #folder: string
  readonly #started: Running[] = []

  private constructor(host: WineHost, folder: string) {
    this.#host = host
    this.#folder = folder
    this.work = join(folder, 'x/work')
    this.programFiles = join(folder, 'wine/drive_c/Program Files')
  }

  static async make({
    host = THIS_MACHINE,
    gcc = windowsCompiler(),
    program,
  }: WindowsInit = {}): Promise<WindowsMachine> {
    const folder = realpathSync(mkdtempSync(join(host.folder, 'hg-windows-')))
    const make = await windowsMake()
    for (const name of ['x/work', 'x/home', 'wine']) mkdirSync(join(folder, name), { recursive: true })
    // hgbuild makes hard links to its DLLs, which would change the ctime of installed files.
    cpSync(join(gcc, 'bin'), join(folder, 'x/bin'), { recursive: true, verbatimSymlinks: true })
    for (const part of ['lib', 'usr']) symlinkSync(join(gcc, part), join(folder, 'x', part))
    symlinkSync(make, join(folder, 'x/make'))
    const target = PACKAGE_TARGETS['win-x64']
    if (program !== undefined) symlinkSync(program, join(folder, 'p'))
    else if (target !== undefined) await fillPackage(SOURCE, join(folder, 'p'), target)
    avoidPlaceholders(join(folder, 'p/node_modules/node/bin/node.exe'))
    const machine = new WindowsMachine(host, folder)
    // Debian's server otherwise shuts down after every command, and the next command would start while it does.
    for (const argv of [
      [WINE_SERVER, '--persistent'],
      [WINE, 'wineboot', '--init'],
    ]) {
      const ended = await machine.#spawn(argv, { log: join(folder, 'wine.log') }).ended
      if (ended.exitCode !== 0) throw new Error(`${describeResult(ended)}\n${machine.logs()}`)
    }
    for (const drive of ['p', 'x']) symlinkSync(join(folder, drive), join(folder, `wine/dosdevices/${drive}:`))
    return machine
  }

  /** Runs a command line in `X:\work`, with the node whose state folder is `X:\home\NODE`. */
  async run(line: string, node = 'client', env: Variables = {}): Promise<Said> {
    const [out, err] = ['out', 'err'].map((name) => join(this.#folder, name))
    const { exitCode } = await this.#spawn([...this.#shell(line), `${out}`, `${err}`], {
      env: { ...homeOf(node), ...env },
      timeoutMs: COMMAND_MAX_MS,
    }).ended
    const read = (file = '') => readFileSync(file, 'utf8').replaceAll('\r\n', '\n')
    return { exitCode, stdout: read(out), stderr: read(err) }
  }

  /** Puts these nodes into the tests' mesh. */
  makeMembers(...nodes: readonly string[]): void {
    for (const node of nodes) makeMember(join(this.#folder, 'x/home', node))
  }

  /** Has a node finish its deferred work. Only a program inside Wine can reach its pipe. */
  async flush(node: string): Promise<void> {
    const script = flushScript(agentAddress(`X:\\home\\${node}`, 'win32'))
    writeFileSync(join(this.#folder, 'x/flush.cjs'), script)
    const { stdout, stderr } = await this.run('P:\\node_modules\\node\\bin\\node.exe X:\\flush.cjs')
    assert.match(stdout, /"flushed":true/, stderr)
  }

  /** Starts what is to go on. */
  start(line: string, node: string): Running {
    const log = join(this.#folder, `${node}.log`)
    const running = this.#spawn([...this.#shell(line), log, log], { env: homeOf(node), timeoutMs: COMMAND_MAX_MS })
    this.#started.push(running)
    return running
  }

  /** What Wine and the commands of `start` have printed. */
  logs(): string {
    const names = globSync('*.log', { cwd: this.#folder })
    return names.map((name) => `${name}:\n${readFileSync(join(this.#folder, name), 'utf8')}`).join('\n')
  }

  /** Whether Wine's server has died, and all programs with it. No program can do that to Windows itself. */
  hasCrashed(): boolean {
    return readFileSync(join(this.#folder, 'wine.log'), 'utf8').includes('wineserver crashed')
  }

  async remove(): Promise<void> {
    for (const how of ['--kill', '--wait']) await this.#spawn([WINE_SERVER, how], {}).ended
    for (const running of this.#started) if (running.alive()) running.kill('SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 })
  }

  #spawn(argv: readonly string[], options: CommandOptions): Running {
    const env = {
      ...this.#host.env,
      PATH: '/usr/bin:/bin',
      HOME: this.#folder,
      WINEPREFIX: join(this.#folder, 'wine'),
      WINEDEBUG: '-all',
      WINEPATH: this.path.join(';'),
      NODE_SKIP_PLATFORM_CHECK: '1', // Wine says that it is an old Windows.
      ...options.env,
    }
    return this.#host.spawn(argv, { ...options, env })
  }

  /** Wine takes files for streams, and no pipes of another system; a node finds Cygwin's own paths on the drive that it is on. */
  #shell(line: string): readonly string[] {
    const script = `exec "$1" cmd /d /c "X: & cd \\\\work & $2" </dev/null >"$3" 2>>"$4"`
    return ['sh', '-c', `: >"$4"; ${script}`, 'sh', WINE, line]
  }
}

/**
 * V8 reserves memory with placeholders if it finds the functions for them. Wine 8 exports those, but refuses placeholders, so
 * Node would abort at once. With one of their names misspelled, V8 reserves memory as it does on older versions of Windows.
 */
function avoidPlaceholders(node: string): void {
  const program = readFileSync(node)
  const position = program.indexOf('UnmapViewOfFile2\0')
  assert.ok(position >= 0, `${node} no longer looks for UnmapViewOfFile2`)
  program.write('_', position)
  writeFileSync(node, program)
}

function homeOf(node: string): Variables {
  return { HG_HOME: `X:\\home\\${node}` }
}
