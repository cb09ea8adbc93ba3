import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type CommandResult, describeResult } from '../../test/lab/command.ts'
import { eventually } from '../../test/lab/eventually.ts'
import type { Host } from '../../test/lab/host.ts'
import { faultOf } from '../fault.ts'
import type { Run } from '../results.ts'

export interface NinjaCompile {
  readonly source: string
  /** The compiler and its options. */
  readonly command: string
}

export interface NinjaJobInit {
  readonly directory: string
  readonly compiles: readonly NinjaCompile[]
  /** The program in front of the compiler. */
  readonly launcher?: string
  readonly env?: Readonly<Record<string, string>>
}

/** A first run compiles every source. */
const SCRIPT_MAX_MS = 3_600_000

/** One tool's build directory, in which shell scripts build from scratch. */
export class NinjaJob {
  readonly #init: NinjaJobInit

  constructor(init: NinjaJobInit) {
    const { directory, compiles, launcher = '' } = init
    this.#init = init
    const command = `${launcher} $compiler -MD -MT $out -MF $out.d -o $out -c $in`
    const rule = `rule compile\n command = ${command}\n depfile = $out.d\n deps = gcc\n`
    const builds = compiles.map(
      ({ source, command }, at) => `build ${at}.o: compile ${source}\n compiler = ${command}\n`,
    )
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'build.ninja'), rule + builds.join(''))
  }

  /** Runs a script at a terminal of its own, and rejects if a command fails. */
  async sh(host: Host, script: string): Promise<CommandResult> {
    const { directory: cwd, env = {} } = this.#init
    const result = await host.run(['sh', '-ec', script], { cwd, env, timeoutMs: SCRIPT_MAX_MS })
    if (result.exitCode !== 0) throw new Error(describeResult(result))
    return result
  }

  /** Like `sh`, after removing the outputs. */
  build(host: Host, script: string): Promise<CommandResult> {
    const { directory } = this.#init
    for (const name of globSync(['*.o', '.ninja_*'], { cwd: directory })) rmSync(join(directory, name))
    return this.sh(host, script)
  }

  /** A figure of the last build. It counts if every compile was a hit, and the objects equal those of the other tool. */
  run(value: number, hits: number, other: NinjaJob): Run {
    const { compiles } = this.#init
    const missed = faultOf({ remote: 0, strays: 0, hits }, { hits: compiles.length }, [])
    const isSame = compiles.every((_, at) => this.#object(at).equals(other.#object(at)))
    return { value, fault: missed ?? (isSame ? null : 'the objects differ'), remote: null, alongside: null }
  }

  #object(index: number): Buffer {
    return readFileSync(join(this.#init.directory, `${index}.o`))
  }
}

/** The hits in the summary of `hgbuild`. */
export function summaryHits({ stderr }: CommandResult): number {
  return Number(/ compiles: .*?(\d+) cached/.exec(stderr)?.[1] ?? 0)
}

/** Ends all processes of a host and empties its home directory, which has all state, wrappers and compiled code. */
export async function renewMachine(host: Host): Promise<void> {
  host.powerOff()
  await eventually('its processes have ended', 30_000, async () => host.processes().length === 0)
  for (const name of readdirSync(host.folder)) rmSync(join(host.folder, name), { recursive: true })
  await host.run(['true']) // Boots it, which no measurement should include.
}
