import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { LocalReason } from '../../../action/local-reason.ts'
import type { Content } from '../../../base/data/content.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { type Packed, textShipment } from '../../../execution/remote/shipment.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import { hasPreprocessedSource } from '../calls/source-language.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { isExact, preprocessCommand, textObjection } from '../preprocessed/preprocess.ts'
import { sdkFolder, sdkIn } from '../preprocessed/sdk.ts'
import { shippableText, type TextOrigin } from '../preprocessed/shippable-text.ts'
import { remoteArguments } from '../preprocessed/text-arguments.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { canRunCompiler, type PreprocessorRun, runPreprocessor } from './local-preprocessor.ts'
import type { TreeJob } from './tree-packer.ts'

/** A compile in preprocessed mode. */
export interface Preprocessed extends Packed, Pick<PreprocessorRun, 'unwritten'> {
  /** The files that its line markers name. */
  readonly files: readonly string[]
  /** All outputs of the call: a peer's object, and the dependency file that preprocessing wrote. Undefined if they may not be stored. */
  readonly outputsWith?: ((object: Content) => ReadonlyMap<string, Content>) | undefined
}

/** Preprocesses a source locally, for peers that take no input tree. `outputs` are those that the cache knows the call by. */
export async function preprocess(
  components: CcComponents,
  call: Call,
  job: TreeJob & Pick<TextOrigin, 'hasUnknownInputs'>,
  outputs: readonly string[] = [],
  platform: NodeJS.Platform = process.platform,
): Promise<Preprocessed | LocalReason> {
  const { files, privacy } = components
  const { invocation, toolchain, shippedEnv, hasUnknownInputs } = job
  const { cwd } = call.hello
  const objection = invocation.needsTree ?? textObjection(invocation, toolchain.version, platform)
  if (objection !== undefined) return objection
  const folder = sdkFolder(invocation.options)
  const sdk = folder === undefined ? undefined : sdkIn(folder, files)
  if (folder !== undefined && sdk === undefined) return 'host-specific'
  const msvcVersion = await msvcVersionArgs(components, call, job)
  if (msvcVersion === undefined) return 'host-specific'

  const [main, ...others] = isExact(invocation) ? outputs : []
  if (!canRunCompiler(call)) return 'preprocess-failed'
  const run = await sourceText(components, call, job, others)
  if (typeof run === 'string') return run
  const { bytes, others: written, unwritten } = run
  // Without an input tree, this is the first time that the included files are known.
  const marked = preprocessedFiles(bytes)
  const reason = privacy.ofFilesRead(call, [invocation.source, ...marked])
  if (reason !== undefined) return reason
  const read = (name: string) => files.read(inFolder(cwd, name), SOURCE_MAX_BYTES)
  const origin = { version: toolchain.version, llvmMajor: llvmMajorOf(toolchain), read, hasUnknownInputs }
  const text = shippableText(invocation, bytes, origin)
  if (text.kind === 'local') return text.reason

  const remote = remoteArguments(invocation)
  const args = [...msvcVersion, ...remote.args]
  return {
    request: { toolchain: toolchain.id, args, cwd, env: shippedEnv, outputs: remote.outputs, ...(sdk && { sdk }) },
    shipment: await textShipment(remote.inputPath, text.bytes),
    files: hasPreprocessedSource(invocation) ? [] : marked,
    unwritten,
    outputsWith: main !== undefined && written ? (object) => new Map([[main, object], ...written]) : undefined,
  }
}

/** clang imitates the Visual Studio that it finds, and a worker may have another. Undefined if the driver does not answer. */
async function msvcVersionArgs(
  { compatible }: CcComponents,
  { hello: { compiler, cwd }, env }: Call,
  { invocation, toolchain }: TreeJob,
): Promise<readonly string[] | undefined> {
  const { args } = invocation
  if (!mayTargetMsvc(toolchain.target, args) || args.some((arg) => arg.startsWith('-fmsc-version='))) return []
  const defaults = await compatible?.drivers.defaults({ toolchain, compiler, invocation, cwd, env })
  return defaults?.args.filter((arg) => arg.startsWith('-fms-compatibility-version='))
}

/** The preprocessor's output, or the source itself if it needs no preprocessing. */
async function sourceText(
  components: CcComponents,
  call: Call,
  { invocation, toolchain }: TreeJob,
  others: readonly string[],
): Promise<(Omit<PreprocessorRun, 'child'> & { readonly bytes: Uint8Array }) | LocalReason> {
  if (hasPreprocessedSource(invocation)) {
    const bytes = components.files.read(inFolder(call.hello.cwd, invocation.source), SOURCE_MAX_BYTES)
    const written = others.length === 0 ? new Map() : undefined
    return bytes ? { bytes, others: written, unwritten: new Map() } : 'preprocess-failed'
  }
  const argsFor = (given: typeof invocation) => preprocessCommand(given) ?? []
  const mode = FAMILIES[toolchain.family].preprocessed.args
  const run = await runPreprocessor(components, { call, invocation, toolchain, mode, argsFor, others })
  if (run?.child.overflowed) return 'input-too-large'
  if (run?.child.exitCode !== 0 || run.child.stderr.length > 0) return 'preprocess-failed'
  return { ...run, bytes: run.child.stdout }
}
