import { bytesOf } from '../../base/data/content.ts'
import type { Comparison } from '../../contract/action.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { withFolders } from './crate-folders.ts'
import type { CrateKey } from './crate-key.ts'
import { listedInputs, placeInCache, storedForm } from './crate-result.ts'
import { parseDepInfo } from './dep-info.ts'

/** How `--verify` checks a crate. rustc runs in place, because the outputs may contain their directory. */
export function crateComparison(components: RustcComponents, crate: Crate, looked: CrateKey): Comparison {
  const { outputs } = crate.command
  return {
    outputs: outputs.toReversed(),
    links: false,
    redirectedTo: undefined,
    learnsInputs: {
      storedForm: (result) => storedForm(crate, result),
      async isValid(result) {
        const depFile = withFolders(
          crate.folders,
          Buffer.from(bytesOf(result.outputs.get(outputs[0])) ?? []).toString(),
        )
        const inputs = [...looked.inputs, ...listedInputs(crate, parseDepInfo(Buffer.from(depFile)))]
        return !('reason' in (await placeInCache(components, crate, looked, { result, inputs })))
      },
    },
  }
}
