import { unlink } from 'node:fs'
import { basename } from 'node:path'
import { preprocessedFiles } from '../../../action/line-markers.ts'
import { prerequisites } from '../../../action/make-rule.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { InputPaths } from '../../../cache/inputs/input-check.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { optionIn } from '../calls/reading-options.ts'
import { terminalFacts } from '../calls/recorded-options.ts'
import { hasPreprocessedSource, isAssembly, LANGUAGES } from '../calls/source-language.ts'
import { vouchedFacts } from '../calls/unlisted-options.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { type NamedInputs, namedInputs } from '../keys/named-inputs.ts'
import { type AssemblerInput, assemblerInputsInAssembly, assemblerInputsInC } from '../preprocessed/assembler-inputs.ts'
import { fileAt, hiddenFromText, unnamedPrecompiled } from '../preprocessed/hidden-from-text.ts'
import { sdkFolder } from '../preprocessed/sdk.ts'
import { environmentFacts } from '../toolchain/environment-effects.ts'
import { treeArguments } from '../trees/tree-arguments.ts'
import type { QueriedCompile } from './concrete-call.ts'
import { preprocessorArgs, queryPreprocessor } from './input-queries.ts'
import { asClangLists, NO_FILE } from './reported-inputs.ts'
import type { TreeJob } from './tree-packer.ts'

/** A compile as its preprocessor describes it. */
export interface PreprocessedKey {
  readonly description: ActionDescription
  readonly inputs: InputPaths
  /** Whether the assembler reads files, which a worker would lack. */
  readonly assemblesFiles?: boolean
}

/**
 * Describes a compile without an input tree. The preprocessed text shows what every lookup of a header found. The files
 * count too, because their comments and columns reach diagnostics and debug information, and the assembler reads more of them.
 */
export async function preprocessedKey(
  components: CcComponents,
  call: Call,
  { invocation, toolchain, shippedEnv, format }: TreeJob,
  signal: AbortSignal,
): Promise<PreprocessedKey | Uncached> {
  const { source, language, modules } = invocation
  const { compiler, calledAs, cwd } = call.hello
  if (modules !== undefined) return { reason: 'modules', cause: source }
  if (hasPreprocessedSource(invocation) || language === 'assembler') return { reason: 'inputs-unknown' }
  const precompiled = unnamedPrecompiled(invocation).filter((name) => components.table.exists(inFolder(cwd, name)))
  const hiddenFromAnyText = hiddenFromText(invocation, { text: '', precompiled })
  if (hiddenFromAnyText !== undefined) return hiddenFromAnyText
  const run = await preprocess(components, { call, invocation, toolchain }, signal)
  if ('reason' in run) return run
  const text = asBuffer(run.text).toString('latin1')
  const importAt = LANGUAGES[language].cxx ? text.search(USES_MODULES) : -1
  if (importAt >= 0) return { reason: 'modules', cause: fileAt(text, importAt) }
  const hidden = hiddenFromText(invocation, { text, precompiled })
  if (hidden !== undefined) return hidden
  const timeAt = indexOfPresentTime(text, call.began.wallTime, components.clock.wallTime())
  if (timeAt >= 0) return { reason: reasonForTimeAt(text, timeAt), cause: fileAt(text, timeAt) }

  const inputs = namedInputs(components.table, cwd)
  const marked = preprocessedFiles(run.text).filter((name) => !NO_FILE.test(name))
  const respelled = new Map(marked.map((name) => [asClangLists(name).replace(/^\.\//, ''), name]))
  const listed = run.listed.map((name) => respelled.get(name) ?? name)
  const unreadable =
    [source, ...listed].find((name) => inputs.add(name) !== 'file') ??
    [...marked, ...optionalInputs(invocation)].find((name) => inputs.add(name) === 'blocked') ??
    unnamedPrecompiled(invocation).find((name) => inputs.add(name) !== 'absent')
  if (unreadable !== undefined) return { reason: 'unreadable-input', cause: unreadable }
  const large = inputs.files().find(({ bytes }) => bytes > SOURCE_MAX_BYTES)
  if (large !== undefined) return { reason: 'input-too-large', cause: large.path }
  if (FAMILIES[invocation.family].includes.skipsUnicodeSpaces) {
    const included = new Set(marked)
    const spaced = [source, ...listed].find((name) => included.has(name) && inputs.scan(name)?.hasUnicodeSpace)
    if (spaced !== undefined) return { reason: 'unicode-space', cause: spaced }
  }
  const assembled = isAssembly(language) ? assemblerInputsInAssembly(text) : assemblerInputsInC(text)
  const unclear =
    'unclearAt' in assembled
      ? fileAt(text, assembled.unclearAt)
      : addAssembled(inputs, assemblerFolders(invocation, run.messages), assembled.inputs)
  if (unclear !== undefined) return { reason: 'assembler-input', cause: unclear }

  const preprocessed = sha256([sha256(run.text), run.messages, ...run.listed].join('\0'))
  const facts = [
    `preprocessed ${preprocessed}`,
    calledAs ?? '',
    invocation.processor ?? '',
    ...environmentFacts(invocation),
    ...vouchedFacts(invocation.options),
    ...terminalFacts({ invocation, toolchain, format }),
  ]
  const command = { toolchain: toolchain.id, compiler, cwd, env: shippedEnv, ...treeArguments(invocation) }
  const tree = { files: inputs.files(), links: [], folders: [] }
  const assemblesFiles = 'inputs' in assembled && assembled.inputs.length > 0
  return { description: { ...command, tree, preprocessed, facts }, inputs: inputs.paths(), assemblesFiles }
}

interface PreprocessorOutput {
  readonly text: Uint8Array
  /** Its warnings, and what the driver made of the options and the environment. */
  readonly messages: string
  /** The files that it reports. Embedded files and those that were only tested for are not named in the text. */
  readonly listed: readonly string[]
}

async function preprocess(
  components: CcComponents,
  compile: QueriedCompile,
  signal: AbortSignal,
): Promise<PreprocessorOutput | Uncached> {
  const { temporaryFile, files } = components
  const list = temporaryFile('.d')
  const { namesUsedHeader } = FAMILIES[compile.invocation.family].precompiled
  // `-dD` keeps the definitions of macros, which debug information and warnings may depend on.
  const mode = ['-E', '-dD', '-v', ...namesUsedHeader, '-MD', '-MF', list, '-MT', 'inputs']
  const child = await queryPreprocessor(components, compile, preprocessorArgs(compile.invocation, mode), signal)
  const rule = child?.exitCode === 0 ? files.read(list, SOURCE_MAX_BYTES) : undefined
  unlink(list, () => undefined) // A run that failed may not have written it.
  if (child?.overflowed) return { reason: 'input-too-large' }
  if (child === undefined || rule === undefined) return { reason: 'preprocess-failed' }
  // The list's path differs between runs and machines. On Windows, a compiler may spell its directory in another way.
  const printed = asBuffer(child.stderr).toString('latin1')
  const messages = printed.replaceAll(list, '/tmp/').replaceAll(basename(list), '').replace(RESPONSE_FILE, '')
  return { text: child.stdout, messages, listed: prerequisites(asBuffer(rule).toString()) }
}

/** clang's driver passes a long command line in a file with a random name, and then prints its contents. */
const RESPONSE_FILE = /response-[\da-f]+\.txt(?="?\s+Arguments passed via response file:)/g
/** Without options for modules, a compiler can only look for an interface in vain. Even that depends on unknown files. */
const USES_MODULES = /^\s*(?:export\s+module\b|(?:export\s+)?import\s*(?:[<":]|\s[\w.]+\s*;))/m

/** Files that later stages read if they exist. */
function optionalInputs({ extraInputs, specs, options }: CompileInvocation): readonly string[] {
  const sdk = sdkFolder(options)
  return [...extraInputs, ...(specs?.paths ?? []), ...(sdk === undefined ? [] : [`${sdk}/SDKSettings.json`])]
}

/** GNU's assembler searches the `-I` directories, and clang's its whole search path, which `-v` has printed. */
function assemblerFolders(invocation: CompileInvocation, messages: string): readonly string[] {
  const matches = invocation.options.map(({ args }) => optionIn(invocation, args))
  const named = matches.flatMap((match) => (match?.name === '-I' ? (match.value ?? []) : []))
  const [, searchPath = ''] = /search starts here:(.*)^End of search list/ms.exec(messages) ?? []
  return [...named, ...Array.from(searchPath.matchAll(/^ (.+)$/gm), ([, folder = '']) => utf8(folder))]
}

/**
 * Adds every file that the assembler may find for these names, in the working directory or in `folders`. Returns the
 * name of a file that cannot be accounted for.
 */
function addAssembled(
  inputs: NamedInputs,
  folders: readonly string[],
  first: readonly AssemblerInput[],
): string | undefined {
  const scanned = new Set<string>()
  const pending = [...first]
  for (const { name, isSource, isCertain } of pending) {
    const paths = [name, ...folders.map((folder) => inFolder(folder, name))]
    const states = paths.map((path) => inputs.add(path))
    if (states.includes('blocked') || (isCertain && !states.includes('file'))) return name
    for (const [at, path] of paths.entries()) {
      if (!isSource || states[at] !== 'file' || scanned.has(path)) continue
      scanned.add(path)
      const bytes = inputs.bytes(path)
      const nested = bytes && assemblerInputsInAssembly(asBuffer(bytes).toString('latin1'))
      if (nested === undefined || 'unclearAt' in nested) return path
      pending.push(...nested.inputs.map((input) => ({ ...input, isCertain })))
    }
  }
  return undefined
}

/** Time zones differ by multiples of a quarter of an hour. */
const ZONE_STEP_SECONDS = 900

/** Where the text has a time of day between these two wall times, as `__TIME__` gives it. -1 if it has none. */
function indexOfPresentTime(text: string, from: number, to: number): number {
  const first = Math.floor(from / 1000) - 1 // A compiler's clock may be coarser.
  const seconds = Math.floor(to / 1000) - first
  for (const { 1: minute, 2: second, index } of text.matchAll(/\d\d:(\d\d):(\d\d)/g)) {
    const after = (60 * Number(minute) + Number(second) - first) % ZONE_STEP_SECONDS
    if ((after + ZONE_STEP_SECONDS) % ZONE_STEP_SECONDS <= seconds) return index
  }
  return -1
}

/** `__TIMESTAMP__` gives the present time for a file that has just been written, as in `"Mon Jan  4 20:05:50 2027"`. */
function reasonForTimeAt(text: string, at: number): 'tells-time' | 'tells-timestamp' {
  return /"\w{3} \w{3} [ \d]\d $/.test(text.slice(Math.max(0, at - 20), at)) ? 'tells-timestamp' : 'tells-time'
}

function utf8(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString()
}
