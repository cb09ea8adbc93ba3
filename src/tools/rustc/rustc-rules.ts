import { isDeepStrictEqual } from 'node:util'
import { isNormalPath } from '../../base/paths/normal-path.ts'
import type { RunnableToolchain, WorkerRules } from '../../contract/worker-rules.ts'
import { disk } from '../../inputs/reads.ts'
import { refused } from '../../worker/worker-tool.ts'
import { outputPaths } from './crate.ts'
import { parseRustcCommand } from './rustc-command.ts'
import { sourceMarker, sysrootOf } from './rustc-identity.ts'
import { mayGoToWorker } from './variables.ts'

/** A worker compiles only libraries. It could not load a macro anyway, because no file of a client may be executed. */
export const RUSTC_RULES: WorkerRules = {
  refusal({ args, env, input, outputs, format }) {
    const command = parseRustcCommand(args)
    if ('reason' in command || command.links || command.isForThisProcessor) return 'arguments-refused'
    if (input.kind !== 'tree' || format !== undefined) return 'arguments-refused'
    const isAllowed = env.every(mayGoToWorker) && command.externs.every((path) => /\.r(?:meta|lib)$/.test(path))
    return isAllowed && isDeepStrictEqual(outputs, outputPaths(command)) ? undefined : 'arguments-refused'
  },

  relocated: (own, { compiler }) => relocatedToolchain(own, compiler),

  async run({ args, cwd, env, outputs }, { runner, ended }, placed, signal) {
    const result = await runner.run({ ...placed, args, cwd, env, outputs }, signal)
    // rustc exits with 1 for an error in the source, which says nothing about this machine.
    if (!(await ended(result.exitCode === 1 ? 0 : result.exitCode))) throw refused('toolchain-missing')
    return result
  },
}

/**
 * Lets an installed rustc serve a client that has it in another directory. Outputs name that directory only if the standard
 * library's source is installed. rustc then gets the client's as its sysroot, which is a link to its own.
 */
function relocatedToolchain(own: RunnableToolchain, clientDriver: string): RunnableToolchain {
  const { toolchain, runner } = own
  const { driver } = toolchain
  const links = disk.exists(sourceMarker(driver)) ? [{ path: sysrootOf(clientDriver), target: sysrootOf(driver) }] : []
  const args = links.map(({ path }) => `--sysroot=${path}`)
  return {
    ...own,
    partToPlace(tree) {
      if (!links.every(({ path }) => isNormalPath(path))) return undefined
      const part = own.partToPlace({ ...tree, links: [...tree.links, ...links] }, driver)
      return links.every((link) => part?.links.includes(link)) ? part : undefined
    },
    runner: {
      get view() {
        return runner.view
      },
      run: (request, signal) => runner.run({ ...request, compiler: driver, args: [...args, ...request.args] }, signal),
    },
  }
}
