import { readFile } from 'node:fs/promises'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { InputCheck, pathsIn } from '../../../cache/inputs/input-check.ts'
import { UNPROVEN, uncachedFor } from '../../../cache/uncached.ts'
import type { RemotePlan } from '../../../contract/action.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import { type TextShipment, textShipment } from '../../../execution/remote/shipment.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { shippedWithoutLocale } from '../calls/environment.ts'
import { readerOf } from '../plans/diagnostics.ts'
import { refusedByWorkers } from '../plans/worker-limits.ts'
import { ltoCompilerDigest } from './lto-compilers.ts'
import { readLtoObject } from './lto-object.ts'
import { ltransArgs, PORTABLE_FILES } from './ltrans-call.ts'
import { acceptSilent, partPlan, untouchedPart } from './part-plan.ts'
import type { LtoComponents } from './split-link.ts'

export interface PartitionInit {
  readonly toolchain: Toolchain
  readonly subject: string
  /** They have passed the allowlist. */
  readonly options: readonly string[]
  readonly input: string
  /** Where the call writes the object. */
  readonly staged: string
}

/** Plans the compile of one partition of a link with gcc. It needs no file but its own. */
export async function planPartition(
  components: LtoComponents,
  call: Call,
  init: PartitionInit,
): Promise<Planned | Untouched> {
  const { toolchain, subject, options, input, staged } = init
  const { cwd } = call.hello
  const lto1 = await ltoCompilerDigest(components, toolchain)
  if (lto1 === undefined) return untouchedPart(subject, 'unknown-compiler')
  const contents = await readFile(input)
  const bytes = contents.length
  if (bytes > INPUT_MAX_BYTES) return untouchedPart(subject, 'input-too-large')
  const partition = readLtoObject(contents)
  if (partition === undefined) return untouchedPart(subject, 'unknown-language')
  if (partition.readsFiles) return untouchedPart(subject, 'assembler-input')

  const { output } = PORTABLE_FILES
  const args = ltransArgs(options, PORTABLE_FILES)
  const command = { toolchain: toolchain.id, args, cwd, env: shippedWithoutLocale(call.env), outputs: [output] }
  const files = [
    { path: inFolder(cwd, PORTABLE_FILES.input), digest: partition.digest, bytes, mtimeSeconds: 0 },
    { path: 'lto1', digest: lto1, bytes: 0, mtimeSeconds: 0 },
  ]
  const description = { ...command, compiler: 'lto1', tree: { files, links: [], folders: [] } }
  const action = { command: { ...command, lto1 }, inputs: undefined, origins: partition.sources }
  const noneIsAble = components.peers().length > 0 && ablePeers(components, toolchain).size === 0
  const refused = refusedByWorkers(call, [])
  const check = new InputCheck(components, call.began)
  const paths = { files: pathsIn(cwd, [input]), probed: [] }
  call.times.treeMs = components.clock.now() - call.began.now
  return {
    ...partPlan(call, { ...action, subject, description, bytes, output, staged }),
    policy: {
      where: 'any',
      priority: 'build',
      localReason: noneIsAble ? 'no-lto-peers' : undefined,
      retries: true,
      hedges: true,
      cache: { lookup: 'mesh', store: 'now', checksFirst: true },
      ...refused,
    },
    reader: readerOf(components, call, toolchain, options),
    remote: refused ? undefined : remotePlan(components, init),
    caching: {
      watchInputs: () => check.watch(paths),
      // Diagnostics quote sources, which the key does not cover.
      async objection({ result, readFrom }) {
        if (printed(result)) return { reason: 'messages-unrepeatable' }
        const doubt = readFrom === 'copies' ? undefined : await check.doubt(paths)
        return uncachedFor(doubt) ?? ((await ltoCompilerDigest(components, toolchain)) === lto1 ? undefined : UNPROVEN)
      },
    },
  }
}

function remotePlan(components: LtoComponents, { toolchain, input }: PartitionInit): RemotePlan {
  let inputs: TextShipment | undefined
  return {
    constraints: () => ({ only: ablePeers(components, toolchain) }),
    async prepare(peer) {
      if (peer !== undefined) inputs ??= await textShipment(PORTABLE_FILES.input, await readFile(input))
      return undefined
    },
    actionFor: (action) => inputs && { ...action, inputs },
    accept: acceptSilent,
  }
}

function ablePeers({ peers }: LtoComponents, toolchain: Toolchain): ReadonlySet<PeerId> {
  // Only a sandbox has the client's working directory, which debug information names.
  const able = peers().filter(
    ({ announcement: { takesTrees, toolchains } }) =>
      takesTrees && toolchains.some(({ id, compilesPartitions }) => id === toolchain.id && compilesPartitions),
  )
  return new Set(able.map(({ id }) => id))
}
