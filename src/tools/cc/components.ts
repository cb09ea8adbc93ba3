import type { Sha256Hex } from '../../base/data/digest.ts'
import type { ToolComponents } from '../../execution/planning/components.ts'
import type { LookupThrottle } from '../../execution/serving/lookup-throttle.ts'
import type { Queries } from '../../toolchain/queries.ts'
import type { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import type { Tolerance } from './calls/invocation.ts'
import type { FileReader } from './calls/local-files.ts'
import type { DriverQueries } from './compatible/driver-defaults.ts'
import type { Qualifications } from './compatible/qualifications.ts'
import type { GroupVerdicts } from './grouped/group-verdicts.ts'
import type { PreprocessorGroups } from './grouped/preprocessor-groups.ts'
import type { IncrementalComponents } from './incremental/components.ts'
import type { PrecompiledHeaders } from './keys/precompiled-headers.ts'
import type { LinkInputs } from './links/link-inputs.ts'
import type { LinkResults } from './links/link-results.ts'
import type { LinkerVerdicts } from './links/mach-o/linker-verdicts.ts'
import type { CcObserving } from './observed/components.ts'
import type { CompatibleLedger } from './plans/compatible-ledger.ts'
import type { LinkCosts } from './plans/link-costs.ts'
import type { ScannerChecks } from './plans/scanner-checks.ts'
import type { TreePacker } from './plans/tree-packer.ts'
import type { SecondKeyAttempts } from './second-keys/attempts.ts'
import type { DecisionQuery } from './toolchain/driver-decision.ts'
import type { ImplicitOptions } from './toolchain/implicit-options.ts'
import type { AddedFlags, LinkingCall } from './toolchain/linked-compiles.ts'
import type { NativeTuning } from './toolchain/native-tuning.ts'

/** What a node needs to use compatible compilers. */
export interface CompatibleComponents {
  /** Whether builds use them unless they say otherwise. */
  readonly byDefault: boolean
  readonly compilers: Pick<Qualifications, 'noteUse' | 'qualified' | 'whenQualified'> & { readonly isProbing?: boolean }
  readonly drivers: DriverQueries
  readonly ledger: CompatibleLedger
}

/** What a node needs to preprocess guesses in groups. */
export interface GroupComponents {
  readonly verdicts: GroupVerdicts
  readonly processes: Pick<PreprocessorGroups, 'preprocess'>
}

/** What a node needs to cache links. */
export interface LinkComponents {
  readonly inputs: LinkInputs
  readonly results: LinkResults
  readonly costs: LinkCosts
  readonly verdicts: Pick<LinkerVerdicts, 'of'>
}

/** What the tool for C and C++ uses of a node. */
export interface CcComponents extends ToolComponents {
  readonly files: FileReader
  readonly toolchains: Pick<ToolchainRegistry, 'byDriver' | 'runsOtherPrograms' | 'pathStatesOf' | 'unidentified'>
  readonly queries: Queries
  readonly compatible?: CompatibleComponents | undefined
  readonly groups?: GroupComponents | undefined
  readonly linkedCompiles: { addedFlags(call: LinkingCall): Promise<AddedFlags | undefined> }
  readonly driverDecisions: { of(query: DecisionQuery): Promise<Sha256Hex | undefined> }
  readonly nativeTuning: Pick<NativeTuning, 'concrete' | 'asTyped'>
  readonly implicitOptions: Pick<ImplicitOptions, 'plain' | 'withInputs'>
  readonly treePacker: Pick<TreePacker, 'pack' | 'packLocalOnly' | 'mayGoTo' | 'searchPathOf' | 'sharesDebugInfo'>
  readonly scannerChecks: ScannerChecks
  /** Without it, compiles have no second keys. */
  readonly secondKeyAttempts?: SecondKeyAttempts | undefined
  readonly precompiled: Pick<PrecompiledHeaders, 'store' | 'expect'>
  /** Without it, `--incremental` is ignored. */
  readonly incremental?: IncrementalComponents | undefined
  /** Undefined where there is no observer. */
  readonly observing?: CcObserving | undefined
  /** The unknown options for which the user has vouched. */
  readonly vouched?: Tolerance | undefined
  /** Undefined where links are not cached. */
  readonly links?: LinkComponents | undefined

  /** Whether it pays to ask the mesh for the results of local-only actions. */
  readonly localOnlyLookups: LookupThrottle
}
