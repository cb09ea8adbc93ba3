import { printable } from '../../base/data/printable.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Comparison, Executor, Finished, Job, Produced } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'
import { slotFor } from '../calls/suspension.ts'
import { captureRun } from '../executors/captured-run.ts'
import { onlyLocal } from '../executors/fallback-executor.ts'
import type { ToolComponents } from '../planning/components.ts'
import { type IdlePeersComponents, repeatOnPeer } from './idle-peers.ts'
import { outputsDigest } from './outputs-digest.ts'
import type { SamplingLedger } from './sampling-ledger.ts'
import type { VerifiedBuilds } from './verified-builds.ts'
import type { WrongResults } from './wrong-results.ts'

export type VerifyingComponents = IdlePeersComponents &
  Pick<ToolComponents, 'random' | 'temporaryFolder'> & {
    readonly verified: VerifiedBuilds
    readonly wrongResults: WrongResults
    readonly ledger: Pick<SamplingLedger, 'suspect'>
  }

/** A result that was not delivered. `right` is set if two local compiles agree on another. */
interface Withheld {
  readonly received: CompileResult
  readonly right?: CompileResult
}

/**
 * `hgbuild --verify`: delivers a result from a peer or the cache only if the local compiler gives the same. Otherwise `local` runs
 * the call, so that the build gets the local compiler's files, messages and exit code.
 */
export function verifyingExecutor(components: VerifyingComponents, inner: Executor, local: Executor): Executor {
  return {
    async execute(job, signal) {
      const { call, policy } = job
      const { build = '', verify } = call.options
      if (!verify || call.launcher === undefined || policy.where === 'remote') return inner.execute(job, signal)
      let withheld: Withheld | undefined
      let isSame = false
      let isExact = true
      const deliver: Job['deliver'] = async (launcher, produced, note) => {
        withheld = await compare(components, job, launcher, produced.result)
        isSame = withheld === undefined && (await job.deliver(launcher, produced, note))
        return isSame || withheld !== undefined
      }
      const remote: Job['remote'] = job.remote && {
        ...job.remote,
        accept: async (...answer) => {
          const accepted = (await job.remote?.accept(...answer)) ?? 'internal'
          if (typeof accepted !== 'string') isExact = accepted.readFrom !== undefined
          return accepted
        },
      }
      const outcome = await inner.execute({ ...job, remote, deliver }, signal)
      if (isSame) components.verified.add(build, 'same')
      if (withheld === undefined || outcome.kind !== 'finished') return outcome

      const { received, right } = withheld
      // With shared debug information, a cached object may name another worktree.
      const mayDiffer = outcome.place.at === 'cache' ? job.action.identity?.isInexact : !isExact
      if (right === undefined || mayDiffer) components.verified.add(build, 'incomparable')
      else await onDifference(components, job, outcome, { received, right }, signal)
      const options = { ...call.options, fallback: true, announces: false }
      const ended = await local.execute({ ...onlyLocal(job, 'remote-failed'), call: { ...call, options } }, signal)
      return { ...outcome, exitCode: ended.kind === 'finished' ? ended.exitCode : undefined }
    },
  }
}

/** Undefined if the local compiler gives the same outputs. */
async function compare(
  components: VerifyingComponents,
  job: Job,
  launcher: LauncherConnection,
  received: CompileResult,
): Promise<Withheld | undefined> {
  const { comparison, caching } = job
  if (comparison === undefined) return { received }
  caching?.watchInputs()
  const first = await compileSilently(components, job, comparison, launcher)
  if (first === undefined) return { received }
  const digest = outputsDigest(comparison, first.result)
  if (digest === outputsDigest(comparison, received)) return undefined
  const second = await compileSilently(components, job, comparison, launcher)
  if (second === undefined || outputsDigest(comparison, second.result) !== digest) return { received }
  const isValid =
    (await comparison.learnsInputs?.isValid(second.result)) ??
    (caching && !(await caching.objection(second, momentOf(components.clock))))
  return isValid ? { received, right: second.result } : { received }
}

/** Has the launcher compile, without ending it. Undefined if that fails. */
async function compileSilently(
  components: VerifyingComponents,
  job: Job,
  { links, redirectedTo, learnsInputs }: Comparison,
  launcher: LauncherConnection,
): Promise<Produced | undefined> {
  const { random, temporaryFolder, localSlots, pendingOutputs } = components
  const { compiler, args, cwd } = launcher.hello
  // A call that links leaves no object behind.
  const redirected = links ? redirectedTo?.(`${temporaryFolder}/hg-${random.hex(8)}`) : undefined
  for (const path of redirected?.paths ?? []) launcher.temporary(path)
  const argv = [compiler, ...(learnsInputs ? [] : (job.reader.ownFormat?.args ?? [])), ...(redirected?.args ?? args)]
  const slot = await slotFor(launcher, localSlots)
  const writing = pendingOutputs.begin(cwd, redirected?.paths ?? job.action.localOutputs ?? job.action.command.outputs)
  try {
    const init = { argv, start: launcher.run.bind(launcher), redirectedPaths: redirected?.paths, writing }
    const { produced } = (await captureRun(components, job, init, {}, launcher.closed)) ?? {}
    if (produced?.exitCode !== 0) return undefined
    return { ...produced, result: learnsInputs?.storedForm(produced.result) ?? produced.result }
  } finally {
    writing.end()
    slot.release()
  }
}

async function onDifference(
  components: VerifyingComponents,
  job: Job,
  { place, lookup, stored }: Finished,
  { received, right }: Required<Withheld>,
  signal: AbortSignal,
): Promise<void> {
  const { verified, wrongResults, ledger } = components
  const { action, call, comparison } = job
  const { producer } = received
  const from = place.at === 'peer' ? place.name : `the cache${producer ? `, compiled by ${producer.name}` : ''}`
  const name = comparison?.learnsInputs ? action.localOutputs?.[0] : action.identity?.step?.output
  const output = inFolder(call.hello.cwd, name ?? action.command.outputs[0] ?? '')
  const { build } = call.options
  if (build !== undefined) verified.add(build, { output, from })
  else
    call.launcher?.print('stderr', `hybridgrid: ${printable(`${output} from ${from}`)} differed from a local compile\n`)
  await stored // The wrong result is stored first, so that it cannot outlive its replacement.
  if (place.at === 'peer') {
    const contradictsItself = async () => {
      const again = (await repeatOnPeer(components, job, (peer) => peer === place.peer, signal))?.result
      return !!comparison && !!again && outputsDigest(comparison, again) !== outputsDigest(comparison, received)
    }
    const worker = { id: place.peer, name: place.name }
    await wrongResults.accuse({
      worker,
      isAlike: components.isAlike(place.peer),
      source: action.size.source,
      contradictsItself,
    })
  } else if (producer !== undefined) {
    // A cached result names its producer on another node's word, and may have been made in another directory.
    ledger.suspect(producer.id as PeerId)
  }
  const key = lookup?.key ?? action.identity?.key
  if (key !== undefined) await wrongResults.replace(job, key, right)
}
