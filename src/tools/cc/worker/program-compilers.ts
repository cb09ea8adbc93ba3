import { delimiter } from 'node:path'
import type { CompilerRunner } from '../../../action/runner.ts'
import type { Clock } from '../../../base/clock.ts'
import { messageOf } from '../../../base/errors.ts'
import { PROGRAM_COMPILER_RETRY_MS, TOOLCHAINS_MAX } from '../../../base/limits/limits.ts'
import type { Logger } from '../../../base/log.ts'
import { compilerFamily, isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { programFolders } from '../../../toolchain/program-folders.ts'
import { makesFor, type Target } from '../../../toolchain/targets.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { QueryCache } from '../toolchain/query-cache.ts'

export interface ProgramCompilersComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly toolchains: { all(): readonly Toolchain[] }
}

/** Chooses the compiler that builds programs for a target. It must first have linked a test program. */
export class ProgramCompilers {
  readonly #components: ProgramCompilersComponents
  readonly #proofs: QueryCache<boolean>

  constructor(components: ProgramCompilersComponents) {
    this.#components = components
    this.#proofs = new QueryCache(components.clock, 2 * TOOLCHAINS_MAX)
  }

  /**
   * Undefined if there is none. `tool` is the name that the client called, which selects the language and the family.
   */
  async find(target: Target, tool: string, runner: Pick<CompilerRunner, 'run'>): Promise<Toolchain | undefined> {
    const family = compilerFamily(tool)
    const able = this.#components.toolchains
      .all()
      .filter((each) => makesFor(each.target, target) && isCxxDriver(each.driver) === isCxxDriver(tool))
      .filter((each) => family === undefined || each.family === family)
      .toSorted((a, b) => Number(a.family === 'clang') - Number(b.family === 'clang'))
    for (const toolchain of able) if (await this.#links(toolchain, runner)) return toolchain
    return undefined
  }

  /** Whether a compiler can link, which needs its target's C library. The answer is cached. */
  #links(toolchain: Toolchain, runner: Pick<CompilerRunner, 'run'>): boolean | Promise<boolean> {
    const prove = () => this.#prove(toolchain, runner)
    return this.#proofs.get(toolchain.id, prove, (_, ageMs) => ageMs < PROGRAM_COMPILER_RETRY_MS)
  }

  async #prove(toolchain: Toolchain, runner: Pick<CompilerRunner, 'run'>): Promise<boolean> {
    const { log } = this.#components
    const { driver } = toolchain
    const cxx = isCxxDriver(driver)
    const path = cxx ? 'hello.cc' : 'hello.c'
    const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, 'LC_ALL=C']
    const files = [{ path, bytes: Buffer.from(cxx ? HELLO_CXX : HELLO) }]
    const request = {
      compiler: driver,
      args: [path, '-o', PROGRAM],
      cwd: '/hybridgrid',
      env,
      files,
      outputs: [PROGRAM],
    }
    try {
      const { exitCode, stderr, outputs } = await runner.run(request, new AbortController().signal)
      if (exitCode === 0 && outputs.length === 1) return true
      const [why = ''] = Buffer.from(stderr).toString().trim().split('\n')
      log.info('a compiler makes no whole programs', { compiler: driver, why })
    } catch (error) {
      log.info('a compiler makes no whole programs', { compiler: driver, why: messageOf(error) })
    }
    return false
  }
}

/** It has a suffix, because compilers for Windows would add one. */
const PROGRAM = 'hello.exe'
const HELLO = '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n'
const HELLO_CXX = '#include <iostream>\nint main() { std::cout << "hello" << std::endl; }\n'
