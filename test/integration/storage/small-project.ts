import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isStorageStatus } from '../../../src/status/storage-listing.ts'
import { type CommandResult, runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { BuildFolder } from '../build-folder.ts'

export const HG = join(import.meta.dirname, '../../../bin/hg')

const CONNECT_MAX_MS = 180_000

/** For a node whose hits in the storage are counted. By default, it compiles rather than wait for a slow answer. */
export const PATIENT = { HG_LOOKUP_GRACE_MS: '10000' } as const

const FILES = {
  Makefile: 'all: a.o b.o\n',
  'a.c': 'int a(void) { return 1; }\n',
  'b.c': 'int b(void) { return 2; }\n',
  'secret.c': 'int secret(void) { return 3; }\n',
}

/** A machine with an empty cache, and a project whose default target has two compiles. */
export class SmallProject extends BuildFolder {
  constructor(t: TestContext, env: Readonly<Record<string, string>> = {}) {
    super(t, FILES, env)
  }

  hg(...words: readonly string[]): Promise<CommandResult> {
    return runCommand([HG, ...words], { cwd: this.path, env: this.env })
  }

  /** Starts the node, and waits until the storage has answered it. */
  async connectToStorage(): Promise<this> {
    await this.hg('node', 'start', '--detach')
    const ask = agentOf(this.env['HG_HOME'] ?? '', systemClock)
    const probe = async () => (await ask('storage', isStorageStatus, { waitFor: 'probe' }))?.isSettled
    await eventually('the storage answers', CONNECT_MAX_MS, probe)
    return this
  }
}
