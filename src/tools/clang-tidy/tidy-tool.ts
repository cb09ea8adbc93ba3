import { basename, isAbsolute } from 'node:path'
import { bytesOf } from '../../base/data/content.ts'
import { inFolder, isDevice, isFileName, STDOUT_NAME } from '../../base/paths/file-name.ts'
import { isProcessPath } from '../../base/paths/process-path.ts'
import type { Planned, Tool, Untouched } from '../../contract/tool.ts'
import { type BufferedResult, replay } from '../../execution/calls/buffered-launcher.ts'
import { type Call, hasOtherView } from '../../execution/calls/call.ts'
import type { ChildResult, LauncherConnection } from '../../execution/calls/launcher-connection.ts'
import { leaveToCompiler } from '../../execution/planning/delivery.ts'
import { splitInto } from '../../execution/planning/parts.ts'
import { KEEPS_RIGHTS } from '../../protocols/launcher-messages.ts'
import { expectedColours } from '../cc/diagnostics/terminal-colours.ts'
import { includeOptions } from '../cc/includes/include-options.ts'
import { mergeReports } from './merge-reports.ts'
import { type CheckedFile, resolveFiles } from './resolve-source.ts'
import { planSource, untouchedTidy } from './source-plan.ts'
import { parseTidyCommand, runArgs, type TidyCommand, type TidyCompile } from './tidy-action.ts'
import { mergingOf, type TidyComponents } from './tidy-queries.ts'
import { decodeReport, encodeReport, reportOf, type TidyReport } from './tidy-report.ts'

/** A run takes seconds, so this many keep a mesh of a few machines busy. */
const SOURCES_AT_ONCE = 32

/** clang-tidy: each source of a call is an action, and their reports are printed as one process would print them. */
export function tidyTool(components: TidyComponents): Tool {
  return {
    plan: (call) => plan(components, call),
    planGuess: (call) => planSource(components, call),
    giveUp: (launcher, error) => leaveToCompiler(components, launcher, error),
  }
}

async function plan(components: TidyComponents, call: Call): Promise<Planned | Untouched> {
  const { hello, env } = call
  const command = parseTidyCommand(hello.args)
  if (typeof command === 'string') return untouchedTidy(call, command)
  if (hasOtherView(components, call)) return untouchedTidy(call, 'other-files')
  if (isProcessPath(env.get('PWD'))) return untouchedTidy(call, 'environment') // Its messages name that path.
  if (!mayWriteFixes(components, hello.cwd, command)) return untouchedTidy(call, 'output-not-a-file')
  const toolchain = await components.toolchains.byDriver(hello.compiler)
  if (toolchain === undefined) return untouchedTidy(call, 'unknown-compiler')
  if (components.toolchains.runsOtherPrograms({ ...hello, env })) return untouchedTidy(call, 'other-programs')
  const sources = await resolveFiles(components, call, toolchain, command)
  if (typeof sources === 'string') return untouchedTidy(call, sources)

  // The parts print into pipes, so they are told what clang-tidy would do at the terminal.
  const isColoured =
    hello.stdoutIsTerminal && !sources[0]?.config.decidesColours && expectedColours(toolchain, env).colours
  const options = [...command.options, ...(isColoured ? ['--use-color'] : [])]
  const isSeveral = sources.length > 1
  const merging = isSeveral && areIndependent(sources) && (await mergingOf(components, toolchain, options))
  if (isSeveral && !merging) return untouchedTidy(call, 'several-sources')
  const paths = command.sources.map((source) => inFolder(hello.cwd, source.replace(/^\.\//, '')))
  const inputs = new Map<number, ReadonlySet<string> | undefined>()
  // Only names are compared, because a report may spell a file's directory differently.
  const mayRead = (source: number, file: string) =>
    inputs.get(source)?.has(Buffer.from(basename(file), 'latin1').toString()) ?? true
  const merge = (reports: readonly TidyReport[]) =>
    merging ? mergeReports(reports, { ...merging, sources: paths, mayRead }) : reports[0]

  const parts = sources.map(({ action, database }, at) => ({
    args: runArgs({ ...action, options }, database?.folder),
    async plan(part: Call) {
      const planned = await planSource(components, part)
      if (isSeveral) inputs.set(at, inputNames(planned))
      return planned
    },
    capture: asReport,
  }))
  const combine = (launcher: LauncherConnection, results: readonly BufferedResult[]) =>
    endAsTidy(launcher, results, merge, command.exportFixes)
  if (!isSeveral && call.launcher?.isRecording) {
    const planned = await planSource(components, { ...call, hello: { ...hello, args: parts[0]?.args ?? [] } })
    const deliver: Planned['deliver'] = (launcher, { result, exitCode }) =>
      combine(launcher, [
        { ...result, files: [], exitCode, stdout: bytesOf(result.outputs.get(STDOUT_NAME)) ?? result.stdout },
      ])
    return planned.kind === 'action' ? { ...planned, deliver } : planned
  }
  const split = { ...splitInto(parts, { logsParts: true, atOnce: SOURCES_AT_ONCE, combine }), isOneAction: !isSeveral }
  return { ...untouchedTidy(call, isSeveral ? 'several-sources' : 'no-report'), isCompile: false, split }
}

/** The file names of an action's inputs. Undefined if they are not known. */
function inputNames(planned: Planned | Untouched): ReadonlySet<string> | undefined {
  const inputs = planned.kind === 'action' ? planned.action.inputs : undefined
  if (inputs?.kind !== 'tree') return undefined
  return new Set([...inputs.tree.files, ...inputs.tree.links].map(({ path }) => basename(path)))
}

/** The launcher renames the file into place, which is only the same as writing it if it is a regular file. */
function mayWriteFixes({ files }: TidyComponents, cwd: string, { exportFixes }: TidyCommand): boolean {
  if (exportFixes === undefined) return true
  return isFileName(exportFixes) && !isDevice(exportFixes) && files.mayBeReplaced(inFolder(cwd, exportFixes))
}

/**
 * Whether one process would check each source as if it were alone. It keeps the header filter of the first, filters the
 * last finding of each by the checks of the next, and remembers files by their relative names when it changes directory.
 */
function areIndependent(sources: readonly CheckedFile[]): boolean {
  const hasRelativePath = ({ invocation }: TidyCompile) => {
    const included = includeOptions(invocation.options)
    const { quote, bracket, system, cxxSystem, after, forcedIncludes } = included
    const prefixed = [...included.prefixedBracket, ...included.prefixedSystem.map(({ path }) => path)]
    const paths = [invocation.source, quote, bracket, system, cxxSystem, after, prefixed, forcedIncludes].flat()
    return !paths.every(isAbsolute)
  }
  const compiles = [...new Set(sources.map((source) => source.compiles))].flat()
  // Without caret lines, clang does not count its warnings.
  if (compiles.some(({ invocation }) => invocation.args.includes('-fno-caret-diagnostics'))) return false
  if (new Set(sources.map(({ config }) => config.text)).size > 1) return false
  return new Set(compiles.map(({ cwd }) => cwd)).size === 1 || !compiles.some(hasRelativePath)
}

/** Makes a local run look like a worker's: it succeeds and prints its report. A crash has no exit code, so it is not stored. */
function asReport(child: ChildResult): ChildResult {
  const report = reportOf(child)
  if (report === undefined) return { ...child, exitCode: undefined }
  return { ...child, exitCode: 0, stdout: encodeReport(report), stderr: new Uint8Array() }
}

/** Writes and prints what clang-tidy would have, in the same order. False if it has to run itself. */
async function endAsTidy(
  launcher: LauncherConnection,
  results: readonly BufferedResult[],
  merge: (reports: readonly TidyReport[]) => TidyReport | undefined,
  exportFixes: string | undefined,
): Promise<boolean> {
  // Only `--no-fallback` ends a part with a message and without a report.
  const refused = results.find(({ exitCode, stderr }) => exitCode !== 0 && stderr.length > 0)
  if (refused !== undefined) return replay(launcher, refused).then(() => launcher.exit(refused.exitCode))
  const reports = results.flatMap(({ stdout }) => decodeReport(stdout) ?? [])
  const report = reports.length === results.length ? merge(reports) : undefined
  if (report === undefined) return false
  const bytes = (text: string) => Buffer.from(text, 'latin1')
  if (exportFixes !== undefined && report.fixes !== '')
    await launcher.write(exportFixes, 0o666 | KEEPS_RIGHTS, bytes(report.fixes))
  const print = (stream: 'stdout' | 'stderr', text: string) => text === '' || launcher.print(stream, bytes(text))
  print('stderr', report.progress)
  print('stdout', report.findings)
  print('stderr', report.totals)
  return launcher.exit(report.exitCode)
}
