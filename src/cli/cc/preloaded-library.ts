import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { PRELOAD_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { baseName } from '../../base/paths/file-name.ts'
import { isJobList } from '../../status/job-listing.ts'
import { refusedPreload } from '../../tools/cc/calls/refused-environment.ts'
import { type AskAgent, askList } from '../agent-client.ts'
import { SUMMARY_ADVICE } from '../build/summary-advice.ts'
import type { BuildCommand, CommandInFolder } from '../wrappers/build-environment.ts'

/** A library that is preloaded into one compile is usually preloaded into all, so the last few show it. */
const JOBS_SEARCHED = 200
const BEAR_LIBRARY = 'libexec.so'

/** The summary's line for a build whose compiles have stayed local because of another program's preloaded library. */
export async function seenLibraryLine(
  ask: AskAgent,
  build: string,
  { env }: Pick<BuildCommand, 'env'>,
): Promise<string | undefined> {
  const jobs = await askList(ask, 'jobs', isJobList, { last: JOBS_SEARCHED })
  const seen = jobs.find((job) => job.build === build && job.library !== undefined)?.library
  return lineAbout('this build', seen ?? inheritedLibrary(env))
}

interface UnseenBuild extends CommandInFolder {
  /** In milliseconds since 1970. */
  readonly begunAt: number
}

/** The same for a build whose compiles did not reach the node. Bear replaces our library with its own, which has that effect. */
export function unseenLibraryLine(
  build: UnseenBuild,
  platform: NodeJS.Platform = process.platform,
): string | undefined {
  const { words, env } = build
  if (platform === 'linux' && !words.includes('--force-wrapper')) {
    if (baseName(words[0] ?? '') === 'bear') return lineAbout('Bear', BEAR_LIBRARY)
    if (hasRecordedCompiles(build)) return lineAbout('this build seems to use Bear. Bear', BEAR_LIBRARY)
  }
  return lineAbout('this build', inheritedLibrary(env))
}

/** Bear leaves its file also if a script has started it. CMake, Meson and hgbuild itself write the same one. */
function hasRecordedCompiles({ env, cwd, begunAt }: UnseenBuild): boolean {
  if (env['HG_COMPILE_COMMANDS'] || ['CMakeCache.txt', 'build.ninja'].some((name) => existsSync(join(cwd, name))))
    return false
  const file = ifThere(() => statSync(join(cwd, 'compile_commands.json')))
  return file !== undefined && file.mtimeMs >= begunAt
}

function inheritedLibrary(env: BuildCommand['env']): string | undefined {
  return refusedPreload(env['LD_PRELOAD']?.replace(env[PRELOAD_VARIABLE] ?? '', ''))
}

function lineAbout(subject: string, library: string | undefined): string | undefined {
  if (library === undefined) return undefined
  const name = baseName(library)
  const cause = `${subject} preloads ${printable(name)}, which keeps compiles from the mesh and the cache`
  return name === BEAR_LIBRARY ? `${cause}; ${SUMMARY_ADVICE['replace-bear']}` : cause
}
