import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { STORES } from '../../action/shown-paths.ts'
import { pause } from '../../base/async/repeat.ts'
import { messageOf } from '../../base/errors.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { Tool } from '../../contract/tool.ts'
import { callOf } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import { findDriver, findInPath, pathFolders } from '../../toolchain/toolchain-driver.ts'
import type { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import type { ClientHost } from '../host.ts'

export interface WarmUpComponents extends Pick<ClientHost, 'clock' | 'log' | 'reports'> {
  readonly tool: Pick<Tool, 'plan'>
  readonly toolchains: Pick<ToolchainRegistry, 'knows'>
}

export interface WarmUpInit {
  /** The node's own PATH. A build's may lead to programs that are meant to run only inside that build. */
  readonly path: string
  readonly scratchParent: string
  readonly fileView: string
}

/** The names of the compilers in a build's `CC` and `CXX`. */
export interface ChosenCompilers {
  readonly cc?: string | undefined
  readonly cxx?: string | undefined
}

/** A build that has only to compile makes its first call sooner. Others unpack or generate files first. */
const FIRST_CALL_MS = 100

/**
 * Plans sample calls, without running them, while a node's first build has not yet reached its first compile. The first
 * plan of each kind takes up to 0.1 s longer than later ones: it loads code, queries the driver and the linker, and
 * reads the system's headers and libraries. Whatever a plan caches is revalidated on each use.
 */
export class WarmUp {
  readonly #components: WarmUpComponents
  readonly #init: WarmUpInit
  readonly #ending = new AbortController()
  #done: Promise<void> | undefined

  constructor(components: WarmUpComponents, init: WarmUpInit) {
    this.#components = components
    this.#init = init
  }

  /** Resolves when the warm-up is over. Never rejects. */
  buildBegins(chosen: ChosenCompilers): Promise<void> {
    this.#done ??= this.#run(chosen).catch((error: unknown) =>
      this.#components.log.debug('the warm-up failed', { why: messageOf(error) }),
    )
    return this.#done
  }

  /** Ends the warm-up for good, unless the call only asks something, like `gcc -dumpmachine`. */
  noteCall({ args }: Pick<LauncherHello, 'args'>): void {
    if (!this.#ending.signal.aborted && args.some((arg) => !arg.startsWith('-'))) this.#ending.abort()
  }

  async stop(): Promise<void> {
    this.#ending.abort()
    await this.#done
  }

  /** A compile that its launcher serves reaches the node only as a report. */
  #isOver(): boolean {
    return this.#ending.signal.aborted || this.#components.reports.hasAny()
  }

  async #run(chosen: ChosenCompilers): Promise<void> {
    const { clock, tool, toolchains } = this.#components
    const { path, scratchParent, fileView } = this.#init
    await pause(clock, FIRST_CALL_MS, this.#ending.signal)
    if (this.#isOver()) return
    await inScratchFolder(scratchParent, async (cwd) => {
      // A compiler in a package store gets its assembler from the first call's PATH, which must be a build's.
      const folders = pathFolders(path, cwd).filter((folder) => !STORES.some((store) => folder.startsWith(store)))
      for (const { name, args, input } of samples(chosen)) {
        const compiler = findInPath(name, folders)
        await writeFile(join(cwd, args[0]), input)
        if (this.#isOver()) return
        if (compiler === undefined || !toolchains.knows(findDriver(compiler, []) ?? compiler)) continue
        const hello = { ...HELLO, tool: name, compiler, args, cwd, env: [`PATH=${path}`], fileView }
        await tool.plan(callOf(hello, momentOf(clock)))
      }
    })
  }
}

/** The likeliest calls first. autoconf prefers `gcc`, while make and CMake prefer `cc`. */
function samples({ cc, cxx }: ChosenCompilers) {
  return [
    { name: cc ?? 'gcc', args: ['conftest.c', '-o', 'conftest'], input: including(C_HEADERS) },
    { name: cc ?? 'cc', args: ['sample.c', '-c'], input: including(C_HEADERS) },
    { name: cc ?? 'cc', args: ['conftest.a', '-o', 'conftest'], input: EMPTY_ARCHIVE },
    { name: cxx ?? 'c++', args: ['sample.cc', '-c'], input: including(CXX_HEADERS) },
  ] as const
}

function including(headers: string): string {
  return headers.replace(/(\S+) ?/g, '#include <$1>\n')
}

const HELLO = { type: 'hello', version: 0, stderrIsTerminal: false, announcesPlace: false, umask: 0o022 } as const
/** The simplest input for a call that only links. */
const EMPTY_ARCHIVE = '!<arch>\n'
const C_HEADERS =
  'assert.h ctype.h errno.h fcntl.h limits.h signal.h stdio.h stdlib.h string.h sys/stat.h time.h unistd.h'
const CXX_HEADERS = 'algorithm iostream map memory string vector'
