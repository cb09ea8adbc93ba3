import { delimiter } from 'node:path'
import type { CompilerRunner } from '../../../action/runner.ts'
import { messageOf } from '../../../base/errors.ts'
import type { Logger } from '../../../base/log.ts'
import { compilerFamily, isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { programFolders } from '../../../toolchain/program-folders.ts'
import { makesFor, type Target } from '../../../toolchain/targets.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { WorkerHost } from '../../host.ts'

/**
 * Chooses the compiler that builds programs for a target. It must first have linked a test program, which needs its
 * target's C library. `tool` is the name that the client called, which selects the language and the family.
 */
export async function programCompiler(
  { log, queries, toolchains }: Pick<WorkerHost, 'log' | 'queries' | 'toolchains'>,
  target: Target,
  tool: string,
  runner: Pick<CompilerRunner, 'run'>,
): Promise<Toolchain | undefined> {
  const family = compilerFamily(tool)
  const able = toolchains
    .all()
    .filter((each) => makesFor(each.target, target) && isCxxDriver(each.driver) === isCxxDriver(tool))
    .filter((each) => family === undefined || each.family === family)
    .toSorted((a, b) => Number(a.family === 'clang') - Number(b.family === 'clang'))
  for (const toolchain of able) {
    const parse = () => canLink(log, toolchain, runner)
    const { id, driver } = toolchain
    if (await queries.ask({ kind: 'links', inputs: [id], dependsOn: 'unobservable', argv: [driver], parse }))
      return toolchain
  }
  return undefined
}

async function canLink(log: Logger, toolchain: Toolchain, runner: Pick<CompilerRunner, 'run'>): Promise<boolean> {
  const { driver } = toolchain
  const cxx = isCxxDriver(driver)
  const path = cxx ? 'hello.cc' : 'hello.c'
  const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, 'LC_ALL=C']
  const files = [{ path, bytes: Buffer.from(cxx ? HELLO_CXX : HELLO) }]
  const request = { compiler: driver, args: [path, '-o', PROGRAM], cwd: '/hybridgrid', env, files, outputs: [PROGRAM] }
  let why: string | undefined
  try {
    const { exitCode, stderr, outputs } = await runner.run(request, new AbortController().signal)
    if (exitCode === 0 && outputs.length === 1) return true
    why = Buffer.from(stderr).toString().trim().split('\n')[0]
  } catch (error) {
    why = messageOf(error)
  }
  log.info('a compiler makes no whole programs', { compiler: driver, why })
  return false
}

/** It has a suffix, because compilers for Windows would add one. */
const PROGRAM = 'hello.exe'
const HELLO = '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n'
const HELLO_CXX = '#include <iostream>\nint main() { std::cout << "hello" << std::endl; }\n'
