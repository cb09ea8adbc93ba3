import { basename, isAbsolute } from 'node:path'
import { announcedReason } from '../../action/local-reason.ts'
import { CALL_VARIABLE, LIBRARY_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { isOtherTool, toolOf } from '../../base/programs/tool-names.ts'
import { TOOL_PROGRAMS } from '../../base/programs/tool-programs.ts'
import type { Finished } from '../../contract/action.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { LauncherConnection } from '../../execution/calls/launcher-connection.ts'
import type { ToolComponents } from '../../execution/planning/components.ts'
import { disk } from '../../inputs/reads.ts'
import { loaderOf, SANITIZER_RUNTIME } from '../../toolchain/program-loader.ts'
import { findInPath, isBinary, pathFolders } from '../../toolchain/toolchain-driver.ts'
import { reasonText } from '../reasons.ts'
import { gccStylePaths } from '../shared/named-paths.ts'
import { parseCommandLine } from './calls/command-line.ts'
import { hasDriverMarker } from './toolchain/driver-marker.ts'

type FollowedWrappersComponents = Pick<ToolComponents, 'clock' | 'random' | 'table' | 'pendingOutputs'>

/** A wrapper that is running. */
interface Running {
  readonly announces: boolean
  /** How many wrappers it was started through. */
  readonly depth: number
  /** Called when it has started a compiler, whose call then writes the outputs. */
  handOver(): void
}

/** Each level keeps a launcher waiting. Real chains have two: a project's script, and the wrapper of its SDK. */
const DEPTH_MAX = 4

/**
 * Runs programs that are no known compiler with a library (src/launcher/follow) that catches their start of one. That
 * arrives as a call of its own with the final command line, so nothing has to be assumed about the wrapper.
 *
 * Such a program may also be a test or a filter that waits for others, so it takes no slot and is never refused.
 */
export class FollowedWrappers {
  readonly #components: FollowedWrappersComponents
  readonly #library: string | undefined
  readonly #running = new Map<string, Running>()

  constructor(components: FollowedWrappersComponents, { library }: { readonly library: string | undefined }) {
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
   * Undefined for a real compiler that has not been identified; nothing has run then.
   */
  async follow(call: Call, launcher: LauncherConnection): Promise<Finished | 'handed-over' | undefined> {
    const { clock, random, table, pendingOutputs } = this.#components
    const { hello, env, options, times } = call
    const { compiler } = hello
    const isWrapper = isOtherTool(compiler)
      ? TOOL_PROGRAMS[toolOf(compiler)].isCompiler && !isBinary(compiler)
      : !(await table.computed(table.file(compiler), hasDriverMarker))
    if (!isWrapper) return undefined
    const depth = (this.#wrapperOf(call)?.depth ?? -1) + 1
    const command = depth < DEPTH_MAX && hello.calledAs === undefined ? this.#commandOf(call) : undefined
    const begun = clock.now()
    const writing = pendingOutputs.begin(hello.cwd, gccStylePaths(hello.args).outputs)
    const token = random.hex(8)
    let isHandedOver = false
    const handOver = () => {
      if (!isHandedOver) writing.end()
      isHandedOver = true
    }
    this.#running.set(token, { announces: options.announces, depth, handOver })
    try {
      const own = env.get('LD_PRELOAD')
      const variables = [
        `LD_PRELOAD=${own === undefined ? '' : `${own}:`}${this.#library}`,
        `${LIBRARY_VARIABLE}=${this.#library}`,
        `${CALL_VARIABLE}=${token}`,
      ]
      const argv = command && [...command, ...hello.args]
      const child =
        argv && (await launcher.run({ argv, env: variables, stdout: 'inherit', stderr: 'inherit', maxBytes: 0 }))
      const exitCode = child && (child.exitCode ?? 128 + (child.signal ?? 0))
      if (options.announces && !isHandedOver)
        launcher.print('stderr', announcedReason(REASON, reasonText(REASON, 'cc')))
      await (exitCode === undefined ? launcher.become([hello.compiler, ...hello.args]) : launcher.exit(exitCode))
      if (isHandedOver) return 'handed-over'
      times.localMs = clock.now() - begun
      return { kind: 'finished', place: { at: 'local', reason: REASON }, exitCode }
    } catch (error) {
      if (isHandedOver && launcher.closed.aborted) return 'handed-over' // It must not be counted twice.
      throw error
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
    // Other tools have recognized a compile already.
    if (this.#library === undefined || !(isOtherTool(compiler) || mayCompile(args))) return undefined
    return wrapperCommand(compiler, pathFolders(env.get('PATH'), cwd), this.#library)
  }
}

function mayCompile(args: readonly string[]): boolean {
  const { sources, asks, readsStdin } = parseCommandLine('clang', args, false)
  return (sources.length > 0 || args.some((arg) => arg.startsWith('@'))) && !asks && !readsStdin
}

const REASON = 'unknown-compiler'

/**
 * The command that runs a compiler wrapper, given that its first program can preload `library`. Otherwise undefined.
 * For `#!/usr/bin/env bash` it starts the interpreter itself, since the library does not survive an exec.
 */
function wrapperCommand(
  wrapper: string,
  pathFolders: readonly string[],
  library: string,
): readonly string[] | undefined {
  const [, interpreter, arg = ''] = SHEBANG.exec(disk.head(wrapper, SHEBANG_MAX_BYTES).toString()) ?? []
  if (interpreter === undefined) return canLoad(wrapper, library) ? [wrapper] : undefined
  if (!isAbsolute(interpreter)) return undefined
  if (basename(interpreter) !== 'env') return canLoad(interpreter, library) ? [wrapper] : undefined
  const program = PLAIN_NAME.test(arg) ? findInPath(arg, pathFolders) : undefined
  return program !== undefined && canLoad(program, library) ? [program, wrapper] : undefined
}

const SHEBANG = /^#![ \t]*(\S+)[ \t]*(.*?)[ \t]*\n/
/** Linux reads no more of a script's first line. */
const SHEBANG_MAX_BYTES = 256
/** Not an option or an assignment, which `env` would act on. */
const PLAIN_NAME = /^\w[\w.+-]*$/

/** Whether a program is dynamically linked, for the library's processor, and has no sanitizer. */
function canLoad(program: string, library: string): boolean {
  const head = disk.head(program, HEAD_BYTES)
  // The path is empty if it lies beyond the head, where patchelf puts it.
  if (loaderOf(head) === undefined || SANITIZER_RUNTIME.test(head.toString('latin1'))) return false
  const own = disk.head(library, MACHINE_AT + 2)
  return [CLASS_AT, BYTE_ORDER_AT, MACHINE_AT, MACHINE_AT + 1].every((at) => head[at] === own[at])
}

/** Offsets in an ELF header. */
const [CLASS_AT, BYTE_ORDER_AT, MACHINE_AT] = [4, 5, 18]
/** Enough to include the names of a program's shared libraries, which linkers put near the start. */
const HEAD_BYTES = 256 * 1024
