import { lazy } from '../../../base/collections/memoize.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import type { Lookup } from '../../../cache/lookup.ts'
import type { SecondKeys } from '../../../cache/manifests.ts'
import type { BuildStep } from '../../../cache/previous-actions.ts'
import type { ActionIdentity } from '../../../contract/action.ts'
import type { WorkerRules } from '../../../contract/worker-rules.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { belowRoot } from '../../shared/path-map.ts'
import { shippedWithLocale } from '../calls/environment.ts'
import { importsModules } from '../includes/module-inputs.ts'
import { type ActionDescription, actionKey, isKeyComputableByReplicas } from './action-key.ts'
import { failureLookup } from './cached-failures.ts'
import type { Preprocess } from './file-macro-check.ts'
import { layoutLookups } from './layout-lookups.ts'
import type { DirectoryFacts } from './movable.ts'
import { locationOf, relocatedForm } from './project-location.ts'
import { isTemporary } from './temporary-directories.ts'
import { formWithoutRandomNames } from './test-results.ts'

/** The identity of an action that has one key. */
export function identityOf(description: ActionDescription, sharesDebugInfo = false): CcIdentity {
  const { outputs = [], randomNames = [] } = description
  const location = locationOf(description)
  return {
    ...(location
      ? relocatedForm({ ...location, sharesDebugInfo }, outputs)
      : formWithoutRandomNames(randomNames, outputs)),
    key: actionKey(description),
    description,
    isKnownToWorkers: isKeyComputableByReplicas(description),
    isInexact: location !== undefined && sharesDebugInfo,
  }
}

export interface CcIdentity extends ActionIdentity {
  readonly description: ActionDescription
  readonly advice?: BuildStep['advice']
}

/** The key of a request that a worker runs. */
export const requestLookup: NonNullable<WorkerRules['lookup']> = (request, { compiler }, tree) => {
  const { root, cwd, calledAs } = request
  if (calledAs !== undefined || (root !== undefined && belowRoot(cwd, root) === undefined)) return undefined
  const own = identityOf({ ...request, compiler, tree })
  // The diagnostics of an importer lack the lines of its modules' sources.
  return {
    ...own,
    toStored: (result) => (result.stderr.length > 0 && importsModules(tree) ? undefined : own.toStored(result)),
  }
}

export interface CompileKeys {
  /** The call's environment. */
  readonly env: ReadonlyMap<string, string>
  /** Set if its directories may move. */
  readonly compileFacts?: DirectoryFacts | undefined
  readonly preprocess?: Preprocess
  readonly secondKeysOf?: ((own: CcIdentity) => SecondKeys | undefined) | undefined
}

/** A compile is looked up under its own key, under those of earlier versions, and in other directories. */
export function compileIdentity(description: ActionDescription, keys: CompileKeys): CcIdentity {
  const own = identityOf(description, keys.compileFacts?.sharesDebugInfo)
  const layouts = keys.compileFacts && layoutLookups(own, keys.compileFacts, keys.preprocess)
  return {
    ...own,
    ...layouts,
    ...(keys.compileFacts?.sharesDebugInfo &&
      description.args.some((arg) => /^-g(?!0$)/.test(arg)) && { isInexact: true }),
    secondKeys: lazy(() => keys.secondKeysOf?.(own)),
    inDirectory: description.root ? () => compileIdentity({ ...description, root: undefined }, keys) : undefined,
    async *lookups(manifests) {
      yield own
      yield* oldLookups(description, keys.env)
      yield* layouts?.lookups(manifests) ?? []
    },
  }
}

/** Version 0.1.0 put the working directory and the locale into every key, and later ones kept the directory for more compiles. */
function* oldLookups(description: ActionDescription, callEnv: CompileKeys['env']): Iterable<Lookup> {
  const { root, env, randomNames } = description
  if (randomNames?.length || isTemporary(description.cwd)) return
  const withLocale = shippedWithLocale(env, callEnv)
  const oldLookup = (oldEnv: typeof env) => ({
    ...identityOf({ ...description, root: undefined, env: oldEnv }),
    isLocal: true,
  })
  if (withLocale.join() !== env.join()) yield oldLookup(withLocale)
  if (root !== undefined) yield oldLookup(env)
}

/** A configure test's failure is a result, too. It is looked for before any peer is asked. */
export function withFailures(files: Pick<SyncFiles, 'stat'>, { hello }: Call, own: CcIdentity): CcIdentity {
  const failure = () => failureLookup(files, hello, own, own.description)
  return {
    ...own,
    failure,
    async *lookups(manifests) {
      yield { ...own, isLocal: true }
      yield failure()
      yield* own.lookups?.(manifests) ?? []
    },
  }
}
