import { INPUT_MAX_BYTES } from '../../base/limits.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import type { LocalReason } from '../../compiler/calls/local-reason.ts'
import { isExact, preprocessCommand, textObjection } from '../../compiler/preprocessed/preprocess.ts'
import { sdkFolder, sdkIn } from '../../compiler/preprocessed/sdk.ts'
import { type ShippableText, shippableText } from '../../compiler/preprocessed/shippable-text.ts'
import { remoteArguments } from '../../compiler/preprocessed/text-arguments.ts'
import { slotFor } from '../agent/suspension.ts'
import type { Call } from '../execution/call.ts'
import { watchOutputs } from '../execution/pending-outputs.ts'
import { preprocessedFiles } from '../privacy/named-paths.ts'
import { type Packed, textShipment } from '../remote/shipment.ts'
import type { ToolComponents } from './tool.ts'
import type { TreeJob } from './tree-packer.ts'

/** A compile in preprocessed mode. */
export interface Preprocessed extends Packed {
  /** All outputs of the call: a peer's object, and the dependency file that preprocessing wrote. Undefined if they may not be stored. */
  readonly outputsWith?: ((object: Uint8Array) => ReadonlyMap<string, Uint8Array>) | undefined
}

/** Has the launcher preprocess a source, for peers that take no input tree. `outputs` are those that the cache knows the call by. */
export async function preprocess(
  components: ToolComponents,
  call: Call,
  job: TreeJob,
  outputs: readonly string[] = [],
  platform: NodeJS.Platform = process.platform,
): Promise<Preprocessed | LocalReason> {
  const { files, treeFiles, pendingOutputs } = components
  const { invocation, toolchain, shippedEnv } = job
  const { cwd } = call.hello
  const objection = invocation.needsTree ?? textObjection(invocation, toolchain.version, platform)
  if (objection !== undefined) return objection
  const folder = sdkFolder(invocation.options)
  const sdk = folder === undefined ? undefined : sdkIn(folder, files)
  if (folder !== undefined && sdk === undefined) return 'host-specific'

  const [main, ...others] = isExact(invocation) ? outputs : []
  const writing = pendingOutputs.begin(cwd, others)
  const freshOutputs = watchOutputs(treeFiles, cwd, others, call.began.wallTime)
  const text = await runPreprocessor(components, call, job).finally(writing.end)
  if (text.kind === 'local') return text.reason
  const written = writing.shared ? undefined : freshOutputs()

  const remote = remoteArguments(invocation)
  return {
    request: {
      toolchain: toolchain.id,
      args: remote.args,
      cwd,
      env: shippedEnv,
      outputs: remote.outputs,
      ...(sdk && { sdk }),
    },
    shipment: await textShipment(remote.inputPath, text.bytes),
    outputsWith: main !== undefined && written ? (object) => new Map([[main, object], ...written]) : undefined,
  }
}

async function runPreprocessor(
  { lightSlots, files, privacy }: ToolComponents,
  call: Call,
  { invocation, toolchain: { version } }: TreeJob,
): Promise<ShippableText> {
  const { hello, launcher } = call
  if (launcher === undefined) return FAILED
  const read = (name: string) => files.read(inFolder(hello.cwd, name), INPUT_MAX_BYTES)
  // Without an input tree, this is the first time that the included files are known.
  const checked = (bytes: Uint8Array): ShippableText =>
    privacy.marksFiles(hello.cwd, [invocation.source, ...preprocessedFiles(bytes)])
      ? { kind: 'local', reason: 'local-only' }
      : shippableText(invocation, bytes, { version, read })
  const args = preprocessCommand(invocation)
  if (args === undefined) {
    const bytes = read(invocation.source)
    return bytes === undefined ? FAILED : checked(bytes)
  }
  const slot = await slotFor(launcher, lightSlots)
  const child = await launcher
    .run({ argv: [hello.compiler, ...args], stdout: 'send', stderr: 'send', maxBytes: INPUT_MAX_BYTES })
    .finally(() => slot.release())
  if (child === undefined) return FAILED
  if (child.overflowed) return { kind: 'local', reason: 'input-too-large' }
  return child.exitCode === 0 && child.stderr.length === 0 ? checked(child.stdout) : FAILED
}

const FAILED = { kind: 'local', reason: 'preprocess-failed' } as const
