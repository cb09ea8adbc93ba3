import { isDeepStrictEqual } from 'node:util'
import type { WorkerRules } from '../../contract/worker-rules.ts'
import { refused } from '../../worker/worker-tool.ts'
import { outputPaths } from './crate.ts'
import { relocatedToolchain } from './relocated-toolchain.ts'
import { parseRustcCommand } from './rustc-command.ts'
import { mayGoToWorker } from './variables.ts'

/** A worker compiles only libraries. It could not load a macro anyway, because no file of a client may be executed. */
export const RUSTC_RULES: WorkerRules = {
  refusal({ args, env, input, outputs, format }) {
    const command = parseRustcCommand(args)
    if (
      'reason' in command ||
      command.links ||
      command.isForThisProcessor ||
      input.kind !== 'tree' ||
      format !== undefined
    )
      return 'arguments-refused'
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
