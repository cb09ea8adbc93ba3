import { dirname, join } from 'node:path'
import { isPreloadable } from '../../../base/paths/file-name.ts'
import { stateFile } from '../../../base/state/state-files.ts'
import { disk } from '../../../inputs/reads.ts'
import type { ClientHost } from '../../host.ts'
import { AfterEdits } from './after-edits.ts'
import { Notices } from './notices.ts'
import { PausedCompilers } from './paused-compilers.ts'
import { Trust } from './trust.ts'

/** What a node needs for `--incremental`. */
export type IncrementalComponents = Readonly<ReturnType<typeof incrementalComponents>>

export function incrementalComponents(host: ClientHost) {
  const { log, settings, stateDirectory, stops, flushes, launcherPath = '/', runInBackground } = host
  const path = join(dirname(launcherPath), 'pause.so')
  const isUsable = ['x64', 'arm64'].includes(process.arch) && disk.exists(path) && isPreloadable(path)
  const paused = new PausedCompilers(host)
  const afterEdits = new AfterEdits(host)
  const trust = new Trust({ ...host, file: stateFile(log, stateDirectory, 'incremental.cbor') })
  flushes.add(() => afterEdits.flush())
  stops.add(async () => {
    await Promise.all([afterEdits.stop(), paused.stop()])
    await trust.flush()
  })
  // The build of pause.c. Undefined where that cannot be used.
  const preloadPath = isUsable ? path : undefined
  return { settings, preloadPath, paused, afterEdits, trust, notices: new Notices(), runInBackground }
}
