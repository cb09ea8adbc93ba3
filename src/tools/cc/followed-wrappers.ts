import type { Clock } from '../../base/clock.ts'
import type { Random } from '../../base/random.ts'
import type { Slots } from '../../base/slots.ts'
import { announcedReason } from '../../compiler/calls/local-reason.ts'
import { pathFolders } from '../../compiler/toolchain/program-folders.ts'
import type { Call } from '../../scheduler/calls/call.ts'
import type { LauncherConnection } from '../../scheduler/calls/launcher-connection.ts'
import { slotFor } from '../../scheduler/calls/suspension.ts'
import type { Finished } from '../../scheduler/execution/action.ts'
import { refuseFallback } from '../../scheduler/execution/local-executor.ts'
import { outputsByArgs, type PendingOutputs } from '../../scheduler/execution/pending-outputs.ts'
import { parseCommandLine } from './calls/command-line.ts'
import { wrapperCommand } from './toolchain/wrapper-command.ts'

export interface FollowedWrappersComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly random: Random
  readonly localSlots: Slots
  readonly pendingOutputs: Pick<PendingOutputs, 'begin'>
}

/** A wrapper that is running. */
interface Running {
  readonly announces: boolean
  /** How many wrappers it was started through. */
  readonly depth: number
  /** Called when it has started a compiler, whose call then needs the slot and writes the outputs. */
  handOver(): void
}

/** Mirrored in follow.h. */
const CALL_VARIABLE = 'HG_WRAPPER_CALL'
const LIBRARY_VARIABLE = 'HG_WRAPPER_LIBRARY'
/** Each level keeps a launcher waiting. Real chains have two: a project's script, and the wrapper of its SDK. */
const DEPTH_MAX = 4

/**
 * Runs programs that are no known compiler with a library (src/launcher/follow) that catches their start of one. That
 * arrives as a call of its own with the final command line, so nothing has to be assumed about the wrapper.
 */
export class FollowedWrappers {
  readonly #components: FollowedWrappersComponents
  readonly #library: string
  readonly #running = new Map<string, Running>()

  constructor(components: FollowedWrappersComponents, { library }: { readonly library: string }) {
    this.#components = components
    this.#library = library
  }

  /** Notes the arrival of a call. If a followed wrapper made it, it reports its place as the wrapper's call would have. */
  arrived(call: Call): Call {
    const wrapper = this.#wrapperOf(call)
    wrapper?.handOver()
    return wrapper?.announces ? { ...call, options: { ...call.options, announces: true } } : call
  }

  /**
   * Runs a call and ends its launcher. `handed-over` if it started a compiler, whose call stands for it in the job log.
   * Undefined if it cannot be followed; nothing has run then.
   */
  async follow(call: Call, launcher: LauncherConnection): Promise<Finished | 'handed-over' | undefined> {
    const { clock, random, localSlots, pendingOutputs } = this.#components
    const { hello, env, options, times } = call
    const depth = (this.#wrapperOf(call)?.depth ?? -1) + 1
    const command = depth < DEPTH_MAX ? this.#commandOf(call) : undefined
    if (command === undefined) return undefined
    const begun = clock.now()
    const slot = await slotFor(launcher, localSlots)
    const writing = pendingOutputs.begin(hello.cwd, outputsByArgs(hello.args))
    const token = random.hex(8)
    let isHandedOver = false
    const handOver = () => {
      if (!isHandedOver) writing.end()
      isHandedOver = true
      slot.release()
    }
    this.#running.set(token, { announces: options.announces, depth, handOver })
    try {
      const own = env.get('LD_PRELOAD')
      const variables = [
        `LD_PRELOAD=${own === undefined ? '' : `${own}:`}${this.#library}`,
        `${LIBRARY_VARIABLE}=${this.#library}`,
        `${CALL_VARIABLE}=${token}`,
      ]
      const argv = [...command, ...hello.args]
      const child = await launcher.run({ argv, env: variables, stdout: 'inherit', stderr: 'inherit', maxBytes: 0 })
      if (child === undefined) return undefined
      const exitCode = child.exitCode ?? 128 + (child.signal ?? 0)
      if (isHandedOver) {
        await launcher.exit(exitCode)
        return 'handed-over'
      }
      times.localMs = clock.now() - begun
      if (options.announces) launcher.print('stderr', announcedReason(REASON))
      await (options.fallback ? launcher.exit(exitCode) : refuseFallback(launcher, REASON))
      return { kind: 'finished', place: { at: 'local', reason: REASON }, exitCode }
    } finally {
      this.#running.delete(token)
      handOver()
    }
  }

  #wrapperOf({ env }: Call): Running | undefined {
    return this.#running.get(env.get(CALL_VARIABLE) ?? '')
  }

  /** Undefined for links, queries and other calls that would stay local anyway. */
  #commandOf({ hello: { compiler, args, cwd }, env }: Call): readonly string[] | undefined {
    const { sources, asks, readsStdin } = parseCommandLine('clang', args, false)
    const mayCompile = sources.length > 0 || args.some((arg) => arg.startsWith('@'))
    if (!mayCompile || asks || readsStdin) return undefined
    return wrapperCommand(compiler, pathFolders(env.get('PATH'), cwd), this.#library)
  }
}

const REASON = 'unknown-compiler'
