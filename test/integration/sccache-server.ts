import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { eventually } from '../lab/eventually.ts'
import { freePort, listens, startTool } from './gateway/run-tool.ts'
import { undo } from './undo.ts'

/** Starts an sccache server with an empty local cache that ends with the test. Returns the environment of its clients. */
export async function startSccache(
  t: TestContext,
  program = 'sccache',
  settings: Readonly<Record<string, string>> = {},
): Promise<Readonly<Record<string, string>>> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-sccache-'))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const port = await freePort()
  const env = {
    SCCACHE_SERVER_PORT: String(port),
    SCCACHE_DIR: folder,
    SCCACHE_CONF: join(folder, 'no-config'),
    ...settings,
  }
  const server = { ...env, HOME: folder, SCCACHE_START_SERVER: '1', SCCACHE_NO_DAEMON: '1' }
  void startTool(t, [program], { cwd: folder, env: server })
  await eventually('the sccache server listens', 20_000, () => listens(port))
  return env
}
