import assert from 'node:assert/strict'
import { appendFileSync, globSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../../src/base/files/if-there.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { EditedProject } from '../second-keys/edited-compile.ts'

/** A source whose headers take most of its compile. */
export const SMALL_PROJECT = {
  'a.cc': '#include <vector>\n#include "own.h"\n\nbool isFull(std::vector<int> &all) { return all.size() > LIMIT; }\n',
  'own.h': '#define LIMIT 1\n',
}

let edits = 0

/** A project that is compiled with `--incremental`. */
export class IncrementalProject extends EditedProject {
  append(text: string, file = 'a.cc'): void {
    appendFileSync(join(this.cwd, file), text, 'latin1')
  }

  /** An edit that changes the object, in a way that no other project does. */
  edit(file = 'a.cc'): void {
    const name = `edit${++edits}`
    this.append(`int ${name}(void);\nint ${name}(void) { return __LINE__; }\n`, file)
  }

  /** Asserts that a compile ends as it does plainly, and waits for the node's work after it. */
  async check(argv: readonly string[], message = argv.join(' ')): Promise<JobStatus> {
    const { ended, job } = await this.compile(argv, ['--incremental'])
    const flushing = flushNodes(this.node)
    if (job.incremental || job.cache !== null) assert.deepEqual(ended, await this.plain(argv), message)
    await flushing
    return job
  }

  /** Edits a source until its next edit can continue in a paused compiler. */
  async warm(argv: readonly string[], file = 'a.cc'): Promise<void> {
    for (const _ of ['first', 'edited']) {
      this.edit(file)
      await this.check(argv)
    }
  }

  /** The processes of its paused compilers, with their children. */
  pausedProcesses(): readonly number[] {
    const isPaused = (folder: string) => {
      const variables = readFileSync(`${folder}/environ`, 'latin1')
      return variables.includes('HG_PAUSE_SOCKET=') && readlinkSync(`${folder}/cwd`) === this.cwd
    }
    return globSync('/proc/[0-9]*').flatMap((folder) =>
      ifThere(() => isPaused(folder)) ? Number(folder.slice(6)) : [],
    )
  }
}
