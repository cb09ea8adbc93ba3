import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { LocalReason } from '../../../action/local-reason.ts'
import type { Content } from '../../../base/data/content.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { type Packed, textShipment } from '../../../execution/remote/shipment.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { isExact, preprocessCommand, textObjection } from '../preprocessed/preprocess.ts'
import { sdkFolder, sdkIn } from '../preprocessed/sdk.ts'
import { type ShippableText, shippableText, type TextOrigin } from '../preprocessed/shippable-text.ts'
import { remoteArguments } from '../preprocessed/text-arguments.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { canRunCompiler, runPreprocessor } from './local-preprocessor.ts'
import type { PreprocessorRun } from './preprocessor-run.ts'
import type { TreeJob } from './tree-packer.ts'

/** A compile in preprocessed mode. */
export interface Preprocessed extends Packed, Pick<PreprocessorRun, 'unwritten'> {
  /** The files that its line markers name. */
  readonly files: readonly string[]
  /** All outputs of the call: a peer's object, and the dependency file that preprocessing wrote. Undefined if they may not be stored. */
  readonly outputsWith?: ((object: Content) => ReadonlyMap<string, Content>) | undefined
}

type TextJob = TreeJob & Pick<TextOrigin, 'hasUnknownInputs'>

/** Preprocesses a source locally, for peers that take no input tree. `outputs` are those that the cache knows the call by. */
export async function preprocess(
  components: CcComponents,
  call: Call,
  job: TextJob,
  outputs: readonly string[] = [],
  platform: NodeJS.Platform = process.platform,
): Promise<Preprocessed | LocalReason> {
  const { files } = components
  const { invocation, toolchain, shippedEnv } = job
  const { cwd } = call.hello
  const objection = invocation.needsTree ?? textObjection(invocation, toolchain.version, platform)
  if (objection !== undefined) return objection
  const folder = sdkFolder(invocation.options)
  const sdk = folder === undefined ? undefined : sdkIn(folder, files)
  if (folder !== undefined && sdk === undefined) return 'host-specific'
  const msvcVersion = await msvcVersionArgs(components, call, job)
  if (msvcVersion === undefined) return 'host-specific'

  const [main, ...others] = isExact(invocation) ? outputs : []
  const run = await preprocessed(components, call, job, others)
  if (typeof run === 'string') return run
  const { text, others: written, unwritten, marked } = run
  if (text.kind === 'local') return text.reason

  const remote = remoteArguments(invocation)
  return {
    request: {
      toolchain: toolchain.id,
      args: [...msvcVersion, ...remote.args],
      cwd,
      env: shippedEnv,
      outputs: remote.outputs,
      ...(sdk && { sdk }),
    },
    shipment: await textShipment(remote.inputPath, text.bytes),
    files: marked,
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

async function preprocessed(
  components: CcComponents,
  call: Call,
  { invocation, toolchain, hasUnknownInputs }: TextJob,
  others: readonly string[],
): Promise<
  (Omit<PreprocessorRun, 'child'> & { readonly text: ShippableText; readonly marked: readonly string[] }) | LocalReason
> {
  const { files, privacy } = components
  const { version, family } = toolchain
  const { cwd } = call.hello
  if (!canRunCompiler(call)) return 'preprocess-failed'
  const read = (name: string) => files.read(inFolder(cwd, name), SOURCE_MAX_BYTES)
  // Without an input tree, this is the first time that the included files are known.
  const checked = (bytes: Uint8Array): ShippableText => {
    const reason = privacy.ofFilesRead(call, [invocation.source, ...preprocessedFiles(bytes)])
    return reason === undefined
      ? shippableText(invocation, bytes, { version, llvmMajor: llvmMajorOf(toolchain), read, hasUnknownInputs })
      : { kind: 'local', reason }
  }
  if (preprocessCommand(invocation) === undefined) {
    const bytes = read(invocation.source)
    const written = others.length === 0 ? new Map() : undefined
    return bytes === undefined
      ? 'preprocess-failed'
      : { text: checked(bytes), marked: [], others: written, unwritten: new Map() }
  }
  const argsFor = (given: typeof invocation) => preprocessCommand(given) ?? []
  const mode = FAMILIES[family].preprocessed.args
  const run = await runPreprocessor(components, call, { invocation, toolchain, mode, argsFor, others })
  if (run?.child.overflowed) return 'input-too-large'
  if (run?.child.exitCode !== 0 || run.child.stderr.length > 0) return 'preprocess-failed'
  return { ...run, text: checked(run.child.stdout), marked: preprocessedFiles(run.child.stdout) }
}
