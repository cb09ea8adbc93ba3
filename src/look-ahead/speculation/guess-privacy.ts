import { Tree } from '../../action/tree.ts'
import type { Job } from '../../contract/action.ts'
import { nativePath, resolvedPath } from '../../execution/privacy/call-inputs.ts'
import { isSourceName, type SourceRecords } from '../../execution/privacy/source-records.ts'
import type { ServingComponents } from '../../execution/serving/components.ts'
import { destinationsOf, type JobDestinations } from '../../execution/serving/job-destinations.ts'
import type { PeerId } from '../../protocols/mesh.ts'

export interface GuessPrivacyComponents extends Pick<ServingComponents, 'nameOf' | 'privacy'> {
  readonly sources: Pick<SourceRecords, 'isAnyPrivate' | 'noteGuess' | 'noteShared'>
}

/** Undefined if a guess is private, or would send a file that only private compiles have read. */
export function destinationsOfGuess(components: GuessPrivacyComponents, job: Job): JobDestinations | undefined {
  if (components.sources.isAnyPrivate(() => treeOf(job).files.map(resolvedPath)) !== false) return undefined
  const to = destinationsOf(components, job)
  return to.whyPrivate === undefined ? to : undefined
}

/** Records the sources that a guess sends to a peer. The guessed one comes first, and may include others. */
export function noteSent({ sources, nameOf }: GuessPrivacyComponents, job: Job | undefined, peer: PeerId): void {
  const { files, nonHeaders } = treeOf(job)
  const included = nonHeaders.filter((file) => file !== files[0] && isSourceName(file.path))
  for (const { path } of [...files.slice(0, 1), ...included]) sources.noteGuess(nativePath(path), nameOf(peer))
}

/** Releases the files of a call that is not private. Guesses begin before it has ended, and mostly have its headers. */
export function releaseInputs({ sources }: GuessPrivacyComponents, { action: { inputs } }: Job): void {
  if (inputs?.kind === 'tree')
    sources.noteShared(() => inputs.tree.files.map((file) => [resolvedPath(file), file.digest]))
}

function treeOf(job: Job | undefined): Tree {
  return Tree.of(job?.action.identity?.description.tree ?? { files: [] })
}
