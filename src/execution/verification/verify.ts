import { disposable } from '../../base/async/disposable.ts'
import { printable } from '../../base/data/printable.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { Comparison, Finished, Produced, Result } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { slotFor } from '../calls/suspension.ts'
import { captureRun } from '../serving/captured-run.ts'
import type { Withheld } from '../serving/components.ts'
import { shownMessages } from '../serving/deliver.ts'
import type { JobDestinations } from '../serving/job-destinations.ts'
import { runUncaptured } from '../serving/run-locally.ts'
import type { CheckComponents } from './components.ts'
import { repeatOnPeer } from './idle-peers.ts'
import { accuse, outputsDigest, replaceResult } from './wrong-results.ts'

/** `hgbuild --verify`: withholds a result from a peer or the cache unless the local compiler gives the same outputs. */
export async function verify(
  components: CheckComponents,
  job: CallJob,
  received: Result,
): Promise<Withheld | undefined> {
  const { build = '', verify: isAsked } = job.call.options
  const { comparison, caching } = job.steps
  const { result } = received.produced
  if (!isAsked || (await shownMessages(job, result)) === undefined) return undefined
  if (comparison === undefined) return { received }
  caching?.watchInputs()
  const first = await compileSilently(components, job, comparison)
  if (first === undefined) return { received }
  const digest = outputsDigest(comparison, first.result)
  if (digest === outputsDigest(comparison, result)) return void components.verified.add(build, 'same')
  const second = await compileSilently(components, job, comparison)
  if (second === undefined || outputsDigest(comparison, second.result) !== digest) return { received }
  const isValid =
    (await comparison.learnsInputs?.isValid(second.result)) ??
    (caching && !(await caching.objection(second, momentOf(components.clock))))
  return isValid ? { received, right: second.result } : { received }
}

/** Acts on a withheld result. The call then runs locally, so that the build gets the local compiler's files, messages and exit code. */
export async function correct(
  components: CheckComponents,
  job: CallJob,
  to: JobDestinations,
  { received, right }: Withheld,
  finished: Finished,
  signal: AbortSignal,
): Promise<void> {
  const { call, action } = job
  // With shared debug information, a cached object may name another worktree.
  const mayDiffer =
    received.place.at === 'cache' ? action.identity?.isInexact : received.produced.readFrom === undefined
  if (right === undefined || mayDiffer) components.verified.add(call.options.build ?? '', 'incomparable')
  else await onDifference(components, job, to, { received, right }, finished, signal)
  const options = { ...call.options, fallback: true, announces: false }
  await runUncaptured(components, { ...job, call: { ...call, options } }, to, { reason: 'remote-failed' }, signal)
}

/** Has the launcher compile, without ending it. Undefined if that fails. */
async function compileSilently(
  components: CheckComponents,
  job: CallJob,
  { links, redirectedTo, learnsInputs }: Comparison,
): Promise<Produced | undefined> {
  const { temporaryFile, localSlots, pendingOutputs } = components
  const { launcher } = job.call
  const { compiler, args, cwd } = launcher.hello
  // A call that links leaves no object behind.
  const redirected = links ? redirectedTo?.(temporaryFile('')) : undefined
  for (const path of redirected?.paths ?? []) launcher.temporary(path)
  const formatArgs = learnsInputs ? [] : (job.steps.reader.ownFormat?.args ?? [])
  const argv = [compiler, ...formatArgs, ...(redirected?.args ?? args)]
  const slot = await slotFor(launcher, localSlots)
  const writing = pendingOutputs.begin(cwd, redirected?.paths ?? job.action.localOutputs ?? job.action.command.outputs)
  using _slot = disposable(() => slot.release())
  using _writing = disposable(() => writing.end())
  const init = { argv, start: launcher.run.bind(launcher), redirectedPaths: redirected?.paths, writing }
  const { produced } = (await captureRun(components, job, init, {}, launcher.closed)) ?? {}
  if (produced?.exitCode !== 0) return undefined
  return { ...produced, result: learnsInputs?.storedForm(produced.result) ?? produced.result }
}

async function onDifference(
  components: CheckComponents,
  job: CallJob,
  to: JobDestinations,
  withheld: Required<Withheld>,
  { place, lookup, stored }: Finished,
  signal: AbortSignal,
): Promise<void> {
  const { verified, ledger } = components
  const { action, call } = job
  const { comparison } = job.steps
  const received = withheld.received.produced.result
  const { producer } = received
  const from = place.at === 'peer' ? place.name : `the cache${producer ? `, compiled by ${producer.name}` : ''}`
  const name = comparison?.learnsInputs ? action.localOutputs?.[0] : action.identity?.step?.output
  const output = inFolder(call.hello.cwd, name ?? action.command.outputs[0] ?? '')
  const { build } = call.options
  if (build !== undefined) verified.add(build, { output, from })
  else
    call.launcher.print('stderr', `hybridgrid: ${printable(`${output} from ${from}`)} differed from a local compile\n`)
  await stored // The wrong result is stored first, so that it cannot outlive its replacement.
  if (place.at === 'peer') {
    const contradictsItself = async () => {
      const again = (await repeatOnPeer(components, job, to, (peer) => peer === place.peer, signal))?.result
      return !!comparison && !!again && outputsDigest(comparison, again) !== outputsDigest(comparison, received)
    }
    const worker = { id: place.peer, name: place.name }
    const isAlike = components.isAlike(place.peer)
    await accuse(components, { worker, isAlike, source: action.size.source, contradictsItself })
  } else if (producer !== undefined) {
    // A cached result names its producer on another node's word, and may have been made in another directory.
    ledger.suspect(producer.id as PeerId)
  }
  const key = lookup?.key ?? action.identity?.key
  if (key !== undefined) await replaceResult(components, job, to, key, withheld.right)
}
