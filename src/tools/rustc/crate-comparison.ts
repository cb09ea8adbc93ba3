import type { Comparison } from '../../contract/action.ts'
import type { ObservedAction } from '../shared/observed/observed-action.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { identifyCrate, storedForm } from './crate-result.ts'

/** How `--verify` checks a crate. rustc runs in place, because the outputs may contain their directory. */
export function crateComparison(components: RustcComponents, crate: Crate, observed: ObservedAction): Comparison {
  const { inputs } = observed.looked
  return {
    outputs: crate.command.outputs.toReversed(),
    links: false,
    redirectedTo: undefined,
    learnsInputs: {
      storedForm: (result) => storedForm(crate, result),
      isValid: async (result) => !('reason' in (await identifyCrate(components, crate, observed, { result, inputs }))),
    },
  }
}
