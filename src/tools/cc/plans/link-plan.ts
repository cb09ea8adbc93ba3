import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import type { TreeFile } from '../../../action/input-tree.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { whyNothingToStore } from '../../../cache/cacheable.ts'
import { InputCheck, joinPaths, pathsIn } from '../../../cache/inputs/input-check.ts'
import { plainForm } from '../../../cache/lookup.ts'
import { unlessProven } from '../../../cache/uncached.ts'
import type { Action, CachingPlan, DiagnosticsReader, Produced } from '../../../contract/action.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { writeFiles } from '../../../execution/planning/delivery.ts'
import { unnoted, waitUnnoted } from '../../../inputs/dependencies.ts'
import { Variables } from '../../../inputs/variables.ts'
import { KEEPS_RIGHTS } from '../../../protocols/launcher-messages.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import { hasRandomName, type RandomNames, randomNamesOf } from '../calls/random-names.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { type ActionDescription, actionKey } from '../keys/action-key.ts'
import { identityOf, withFailures } from '../keys/identity.ts'
import { storedObject } from '../keys/test-results.ts'
import { type LinkKeys, QUOTED_SOURCES_MAX } from '../links/link-results.ts'
import { quotedSources, quotesSource } from '../links/quoted-sources.ts'
import type { KnownCall } from './concrete-call.ts'
import { readerOf, readerWithUnknownFormat } from './diagnostics.ts'
import {
  isDeliverable,
  type LinkAction,
  type LinkJob,
  linkAction,
  linkOf,
  mayWrite,
  ReportedLink,
  withMessages,
} from './link-action.ts'

type CachedLink = LinkJob & { readonly isWorthCaching: () => boolean }

/** Plans a call that only links; undefined for any other. It runs locally, and is cached if that is slow. */
export async function planLink(
  components: CcComponents,
  { call, toolchain }: KnownCall,
): Promise<Planned | Untouched | undefined> {
  const { links, clock, table } = components
  const { hello, options, times } = call
  const link = await linkOf(components, call, toolchain)
  if (link === undefined) return undefined
  const isSerial = hasSerialLto(toolchain.family, link.args)
  const described = { subject: link.output, isCompile: false, isLink: true, hasSerialLto: isSerial }
  const uncached = { kind: 'untouched', ...described, reason: 'not-a-compile', light: false } as const
  const usesCache = (options.cache || options.recache) && !options.verify
  if (links === undefined || !usesCache || hasOtherView(components, call)) return link.isTest ? undefined : uncached
  const job = { call, toolchain, link, links }
  if (link.isTest) return planTestLink(components, job)
  // Whether a link is worth caching can change from run to run, but the inputs of the command around it must not.
  if (hello.commandTracer !== undefined && !link.optimizes) return uncached

  const step = inFolder(hello.cwd, link.output)
  // Costs only choose between equal outputs, and a result that is stored is worth a record.
  const isRecorded = call.launcher?.isRecording === true
  if (!isRecorded && hello.stderrIsTerminal && links.costs.wasRepeated(step)) return uncached
  const sizeOf = (name: string) => {
    const stat = unnoted(() => table.stat(inFolder(hello.cwd, name)))
    return typeof stat === 'object' ? stat.size : 0
  }
  const inputBytes = link.inputs.reduce((sum, name) => sum + sizeOf(name), 0)
  const isWorthCaching = () => isRecorded || link.optimizes || links.costs.isWorthCaching(step, inputBytes)
  const planned = isWorthCaching() && (await planCached(components, { ...job, isWorthCaching }))
  if (planned) return { ...planned, ...described, terminalAffectsOnlyMessages: true }
  const onOutcome = () => times.atSince !== undefined && links.costs.note(step, clock.wallTime() - times.atSince)
  return { ...uncached, onOutcome }
}

async function planCached(
  components: CcComponents,
  job: CachedLink,
): Promise<Omit<Planned, 'subject' | 'isCompile'> | undefined> {
  const { call, link, links } = job
  const { cwd } = call.hello
  const { output } = link
  const named = await linkAction(components, job)
  if (named === undefined || call.launcher === undefined || !mayWrite(components, cwd, named.outputs)) return undefined
  const reported = named.machO && new ReportedLink(components, links, named.machO, cwd)
  if (reported?.verdict === false) return undefined
  if (reported !== undefined) call.launcher.temporary(reported.path)
  const paths = reported && (await links.results.reportedBy(named.key, call.launcher.closed))
  const action = (paths && reported?.completed(named, paths)) ?? named
  const { description, outputs } = action
  const { closed } = call.launcher
  // The list only leads to a key, which then covers all that it names.
  const names = await waitUnnoted(() => links.results.quotedBy(action.key, closed))
  const quoted = names && links.inputs.ofFiles(cwd, names)
  const key = quoted ? actionKey(withMessages(action, call, quoted.files)) : action.key
  call.times.treeMs = components.clock.now() - call.began.now

  const caching = linkCaching(components, job, named, reported)
  const { outputMaxBytes } = links.results
  const reader = linkReader(components, job, action)
  const step = inFolder(cwd, output)
  return {
    kind: 'action',
    action: {
      ...actionFor(job, outputs),
      localArgs: reported?.args,
      identity: { ...plainForm(outputs), key, description, step: { cwd, source: '', output } },
    },
    policy: {
      where: 'local',
      priority: 'build',
      localReason: 'not-a-compile',
      cache: { lookup: 'local', store: 'now', checksFirst: true, outputMaxBytes },
    },
    reader: reported?.guarded(reader) ?? reader,
    caching,
    onMiss: () => void caching.isComplete(),
    onOutcome(outcome) {
      if (outcome.kind !== 'finished') return
      if (outcome.lookup?.found) links.results.noteUse(key)
      if (outcome.exitCode === 0 && reader.wasRepeated()) links.costs.noteRepeated(step)
    },
    async deliver(launcher, produced, note) {
      const result = reported === undefined ? produced.result : reported.refreshed(produced.result)
      const modeOf = (path: string) => (path === output ? 0o777 : 0o666 | KEEPS_RIGHTS)
      return result !== undefined && writeFiles(components, modeOf, launcher, { ...produced, result }, note)
    },
  }
}

function actionFor({ call: { hello }, toolchain, link }: LinkJob, outputs: readonly string[]): Action {
  return {
    command: { toolchain: toolchain.id, args: link.args, cwd: hello.cwd, env: [], outputs },
    inputs: undefined,
    outputs: outputs.map((path) => ({ path, kind: path === link.output ? 'program' : 'text' })),
    size: { source: inFolder(hello.cwd, link.output), bytes: 0 },
  }
}

/** Checks and stores the result of one link. */
function linkCaching(
  components: CcComponents,
  job: CachedLink,
  action: LinkAction,
  reported: ReportedLink | undefined,
): CachingPlan & { isComplete(): Promise<boolean> } {
  const { call, link, links, isWorthCaching } = job
  const { compiler, cwd } = call.hello
  const check = new InputCheck(components, call.began)
  /** Searches the objects while the link runs. A hit needs no search: the same objects passed it before. */
  const isComplete = lazy(() => action.isComplete().catch(() => false)) // Then the result is not stored.
  /** Set once the result has been found valid. */
  let keys: LinkKeys | undefined

  /** The same call with the compiler, response files and inputs as they are now. */
  async function again(): Promise<LinkAction | undefined> {
    const toolchain = await components.toolchains.byDriver(compiler, { cwd, env: call.env })
    const link = toolchain && (await linkOf(components, call, toolchain))
    return toolchain && link && linkAction(components, { ...job, toolchain, link })
  }

  async function isValid({ result, exitCode }: Produced): Promise<boolean> {
    if (whyNothingToStore({ exitCode, stdoutBytes: result.stdout.length }) !== undefined) return false
    links.costs.note(inFolder(cwd, link.output), result.costMs ?? 0)
    if (!isWorthCaching() || !isDeliverable(components, call, action, result) || !(await isComplete())) return false
    const named = await again().catch(() => undefined) // Then it is not known.
    const names = quotedSources(result.stderr)
    const quoted = names && names.length <= QUOTED_SOURCES_MAX && links.inputs.ofFiles(cwd, names)
    if (named?.key !== action.key || !quoted) return false
    const { paths, folders = [] } = reported?.report() ?? {}
    const now = reported === undefined ? named : paths && reported.completed(named, paths)
    if (now === undefined) return false
    // Unless the debug map's times are those that we find, too, we could not update them.
    if (reported && (reported.refreshed(result) !== result || !(await now.isComplete().catch(() => false))))
      return false
    const prints = result.stderr.length + result.stdout.length > 0
    keys = {
      inputs: now.key,
      ...(prints && { messages: { key: actionKey(withMessages(now, call, quoted.files)), quoted: names } }),
      ...(paths && { report: { key: named.key, paths } }),
    }
    return check.areUnchanged({ ...joinPaths(now.paths, quoted.paths), examined: pathsIn(cwd, folders) })
  }

  return {
    isComplete,
    watchInputs: () => check.watch(action.paths),
    objection: (produced) => unlessProven(isValid(produced)),
    /** The build has gone on by now, so it does not wait for the linker's probe. */
    async store(result, costMs) {
      const verdict = reported?.verdict ?? true
      if (keys !== undefined && (verdict === true || (await verdict))) await links.results.store(keys, result, costMs)
    },
  }
}

/** Plans the link of a configure test whose object was compiled separately, as in CMake. Undefined if it is not cached. */
async function planTestLink(components: CcComponents, job: LinkJob): Promise<Planned | undefined> {
  const { call, toolchain, link } = job
  const { cwd, stderrIsTerminal } = call.hello
  const { args, output } = link
  const randomNames = randomNamesOf({ cwd, args })
  // LTO objects hide the names, and so are never cached themselves.
  if (stderrIsTerminal || (link.optimizes && randomNames.length > 0)) return undefined
  const identify = async () => {
    const action = await linkAction(components, job)
    const description = action && withoutRandomNames(components, call, action, randomNames)
    return description && { action, description, key: actionKey(description) }
  }
  const before = await identify()
  if (before?.action.outputs.length !== 1 || !mayWrite(components, cwd, [output])) return undefined
  const { action, description, key } = before
  const check = new InputCheck(components, call.began)

  async function isValid({ result, exitCode }: Produced): Promise<boolean> {
    if (whyNothingToStore({ exitCode: 0, stdoutBytes: result.stdout.length }) !== undefined) return false
    if (quotesSource(result.stderr) || (exitCode === 0 && !isDeliverable(components, call, action, result)))
      return false
    const present = await components.toolchains.byDriver(call.hello.compiler)
    const now = present?.id === toolchain.id && (await action.isComplete()) ? await identify() : undefined
    return now?.key === key && check.areUnchanged(now.action.paths)
  }

  return {
    kind: 'action',
    subject: call.hello.tool,
    isCompile: false,
    action: {
      ...actionFor(job, [output]),
      identity: withFailures(components.table, call, identityOf({ ...description, outputs: [output] })),
    },
    policy: {
      where: 'local',
      priority: 'build',
      localReason: 'configure-test',
      light: true,
      cache: { lookup: 'local', store: 'later', isProbe: true, isPrivate: true },
    },
    // The key has the locale, so the messages are valid as they are.
    reader: { ...readerWithUnknownFormat(call), isCommon: async () => true },
    caching: {
      watchInputs: () => check.watch(action.paths),
      objection: (produced) => unlessProven(isValid(produced)),
    },
    deliver: (...delivery) => writeFiles(components, () => 0o777, ...delivery),
  }
}

/** The link without its random names, which its objects contain, too. Undefined if they are in more than debug information. */
function withoutRandomNames(
  { table }: CcComponents,
  call: Call,
  action: LinkAction,
  randomNames: RandomNames,
): ActionDescription | undefined {
  const description = withMessages(action, call, [])
  const files: TreeFile[] = []
  for (const file of description.tree.files) {
    if (hasRandomName(file.path, randomNames)) {
      const bytes = table.read(file.path, file.bytes)
      const stored = bytes && sha256(bytes) === file.digest && storedObject(randomNames, bytes)
      if (!stored) return undefined
      files.push({ ...file, digest: sha256(stored) })
    } else files.push(file)
  }
  return { ...description, tree: { ...description.tree, files }, randomNames }
}

/** Whether a link asks for full LTO, which runs on one core, from a compiler that also has ThinLTO. */
export function hasSerialLto(family: CompilerCall['family'], args: readonly string[]): boolean {
  const option = args.findLast((arg) => /^-f(?:no-)?lto(?:=|$)/.test(arg)) ?? '-fno-lto'
  return FAMILIES[family].driver.ltoInterface === 'distributor' && option !== '-fno-lto' && option !== '-flto=thin'
}

interface LinkReader extends DiagnosticsReader {
  /** Whether the link had to run again, because only the compiler itself could print its messages. */
  wasRepeated(): boolean
}

/** Determines the format of a link's messages, which come from the driver, the linker and LTO. */
function linkReader(components: CcComponents, { call, toolchain, link }: LinkJob, { linker }: LinkAction): LinkReader {
  // LTO writes debug information, which records options, if the objects have some.
  const ofCompiler = readerOf(components, call, toolchain, [...link.args, '-g'])
  const reader = linker.colours && call.hello.stderrIsTerminal ? withLinkerColours(ofCompiler, call) : ofCompiler
  let wasRepeated = false
  return {
    ...reader,
    wasRepeated: () => wasRepeated,
    async showOwn(stderr) {
      // The formats differ only in the hyperlinks of coloured messages, which a linker's own errors lack.
      if (ofCompiler.ownFormat !== ofCompiler.format && !stderr.includes(ESCAPE)) return stderr
      const shown = await reader.showOwn(stderr)
      wasRepeated = shown === undefined
      return shown
    },
  }
}

const ESCAPE = 0x1b
/** Terminals on which every version of lld and mold uses colours. */
const COLOUR_TERMINAL = /^(?:xterm|screen|linux$)|-256color$/

function withLinkerColours(reader: DiagnosticsReader, call: Call): DiagnosticsReader {
  if (!COLOUR_TERMINAL.test(Variables.forTerminal(call.env).get('TERM') ?? '')) return readerWithUnknownFormat(call)
  const coloured = (format: DiagnosticsFormat | undefined) =>
    format && { ...format, args: [...format.args, '-Wl,--color-diagnostics=always'] }
  return { ...reader, format: coloured(reader.format), ownFormat: coloured(reader.ownFormat) }
}
