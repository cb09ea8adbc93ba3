import type { BuildFileAccess, Steps } from '../../../../src/scheduler/speculation/build-files/build-file.ts'
import { MemoryFiles } from '../../base/memory-files.ts'

export const FOLDER = '/home/ada/project'

/** The files of a project, by their paths in `FOLDER`. */
export function projectFiles(contents: Readonly<Record<string, string>>, files = new MemoryFiles()): BuildFileAccess {
  for (const [name, text] of Object.entries(contents)) files.write(`${FOLDER}/${name}`, text)
  return {
    stat: (path) => files.stat(path),
    read: (path, maxBytes) => files.read(path, maxBytes),
    names: (folder) => files.list(folder) ?? [],
    realPath: (path) => path,
  }
}

export function finished<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

/** The tests' paths and shell syntax are those of POSIX. */
export const POSIX = { skip: process.platform === 'win32' && 'its paths have no drive' }
