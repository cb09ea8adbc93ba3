import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Logger } from '../../base/log.ts'
import { programName } from '../../base/programs/program-name.ts'
import { findParent } from '../../base/system/parent-processes.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { Call } from '../calls/call.ts'
import { BuildFileSearch, buildFileCache } from './build-file-search.ts'

/** The command that the user gave `hgbuild`. */
export interface BuildCommand {
  readonly words: readonly string[]
  readonly cwd: string
}

/** Few builds run at once. */
const SEARCHES_MAX = 4
/** A search starts afresh when it is this many times as old as it has taken, so searching takes 1% of a node's time. */
const REUSE_FACTOR = 100

/** Finds the marked directory that a call's build names. Generators run unseen, so any of its sources may come from there. */
export function namedMarkers({ clock, log }: { readonly clock: Pick<Clock, 'now'>; readonly log: Logger }) {
  const cache = buildFileCache()
  const searches = lruCache<string, { readonly search: BuildFileSearch; validUntil: number }>(SEARCHES_MAX)
  return ({ hello, env, options, launcher }: Call, command: BuildCommand | undefined): string | undefined => {
    const began = clock.now()
    // The report of a repeated hit lacks the environment, so its search proves less.
    const id = `${options.build ?? ''} ${hello.env.some((each) => /^PATH=/i.test(each))}`
    const last = searches.get(id)
    const kept = last && began < last.validUntil ? last : { search: new BuildFileSearch(cache), validUntil: began }
    const { search } = kept
    const { size } = search
    const parent = launcher?.pid === undefined ? undefined : findParent(launcher.pid, isBuildTool)
    unnoted(() => {
      for (const each of [command, parent]) if (each !== undefined) search.addCommand(each.words, each.cwd, env)
      search.addDirectory(hello.cwd, env)
    })
    if (search.size > size) kept.validUntil += REUSE_FACTOR * (clock.now() - began)
    searches.set(id, kept)
    if (search.marked === undefined) return undefined
    searches.delete(id) // Calls that belong to no build share a search only while it finds nothing.
    if (options.build) log.info('a build stays local because it names a marked directory', { directory: search.marked })
    return search.marked
  }
}

function isBuildTool(program: string): boolean {
  return /make$|^ninja/.test(programName(program))
}
