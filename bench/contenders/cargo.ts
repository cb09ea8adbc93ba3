import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { describeResult } from '../../test/lab/command.ts'
import { eventually } from '../../test/lab/eventually.ts'
import { bringKnownCompilers } from '../../test/lab/known-compilers.ts'
import { RUST_BIN } from '../../test/setup/rust-toolchain.ts'
import { SCCACHE_WITH_S3 } from '../../test/setup/storage-tools.ts'
import { sccacheHits } from './cache-log.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { DAEMON_MAX_MS, endAll } from './daemons.ts'
import { hybridgrid, startNodes } from './hybridgrid.ts'
import { plain } from './plain.ts'
import { startSccache } from './sccache-server.ts'
import { meshAtRest } from './whole-mesh.ts'

const WITH_RUST = ['sh', '-c', 'PATH="$0:$PATH" exec "$@"', RUST_BIN]
const READY_MAX_MS = 60_000

export const plainCargo: Contender = {
  ...plain,
  version: [join(RUST_BIN, 'rustc'), '--version'],
  settings: ['cargo and rustc as they are'],
  start: async (field) => withRust(await plain.start(field)),
}

export const sccacheCargo: Contender = {
  ...plain,
  name: 'sccache',
  version: [SCCACHE_WITH_S3, '--version'],
  settings: ['`RUSTC_WRAPPER=sccache`, with a running server and a cache on the local disk'],
  start: async ({ client, shared }) => {
    const { env, server } = await startSccache(client, await mkdtemp(join(shared, 'sccache-')), SCCACHE_WITH_S3)
    return withRust({
      inside: (argv) => ({ argv, env: { ...env, RUSTC_WRAPPER: SCCACHE_WITH_S3 } }),
      cc: ['gcc'],
      counts: async () => {
        const { stdout } = await client.run([SCCACHE_WITH_S3, '--show-stats'], { env })
        return { remote: 0, hits: sccacheHits(stdout), strays: 0 }
      },
      complaints: () => [],
      stop: () => endAll([server]),
    })
  },
}

export const hybridgridCargo: Contender = {
  ...hybridgrid,
  settings: ['`hgbuild cargo`; all machines have the toolchain, and their nodes have identified it'],
  start: async (field) => {
    const command = [...WITH_RUST, 'hg', 'node', 'start', ...(field.workers.length === 0 ? ['--no-mdns'] : [])]
    const deployed = withRust(
      await startNodes(field, {
        launch: (host) => {
          bringKnownCompilers(host.home)
          return host.spawn(command, { log: join(host.folder, 'node.log'), timeoutMs: DAEMON_MAX_MS })
        },
      }),
    )
    await compileFirstCrate(field, deployed)
    await meshAtRest([field.client, ...field.workers])
    return deployed
  },
}

function withRust(deployed: Deployed | string): Deployed {
  if (typeof deployed === 'string') throw new Error(deployed)
  return {
    ...deployed,
    inside(command) {
      const { argv, env } = deployed.inside(command)
      return { argv: [...WITH_RUST, ...argv], env }
    },
  }
}

/** Nodes identify a Rust toolchain when it is first used. */
async function compileFirstCrate({ client, shared }: Field, deployed: Deployed): Promise<void> {
  const cwd = await mkdtemp(join(shared, 'first-'))
  const { argv, env } = deployed.inside(['sh', '-c', 'rm -rf *; cargo init --lib --vcs none && cargo build --release'])
  await eventually('a crate is cached', READY_MAX_MS, async () => {
    const result = await client.run(argv, { cwd, env })
    if (result.exitCode !== 0) throw new Error(describeResult(result))
    return (await deployed.counts()).hits > 0
  })
}
