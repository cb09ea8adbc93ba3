import { resolve } from 'node:path'
import type { LocalReason } from '../../../action/local-reason.ts'
import { isOfKernel } from '../../../action/shown-paths.ts'
import {
  baseName,
  inFolder,
  isDevice,
  isFileName,
  NULL_DEVICE,
  STDOUT_NAME,
  withSuffix,
} from '../../../base/paths/file-name.ts'
import { FAMILIES } from '../families/families.ts'
import { compilesCxx, isAppleTarget, takesDeploymentTargetFromEnvironment, targetOf } from './call-target.ts'
import type { CommandLine, ParsedCall } from './classified-line.ts'
import { parseCommandLine } from './command-line.ts'
import { linesOfSources, mayHaveLinkerScript, separateCalls, warnsInLink } from './compile-and-link.ts'
import { isConfigureTest, isStdinTest } from './configure-test.ts'
import { DependencyOptions, dependencyOutput, hasDependencyOptions } from './dependency-options.ts'
import {
  type CompileInvocation,
  type CompilerCall,
  type Invocation,
  type LocalInvocation,
  local,
} from './invocation.ts'
import { type FileReader, isSpecialFile, outputsCollide } from './local-files.ts'
import { exportedInterface } from './module-map.ts'
import { hasReproducibleInterfaces } from './module-options.ts'
import { countFiles, type ProfileContext, profileInputs } from './profile-inputs.ts'
import { hasSpecsInLibraryPath, refusedVariable } from './refused-environment.ts'
import { expandResponseFiles, unreadArgs } from './response-file.ts'
import { argsOf, sharedOptions } from './shared-options.ts'
import { isPreprocessed } from './source-language.ts'
import { treeNeed } from './tree-needs.ts'

/**
 * Classifies a compiler call as a distributable compile or as a local call with a reason. File access is minimal: it
 * reads the call's `@file`s and checks a few paths, such as the output and precompiled forms of forced includes.
 */
export function parseInvocation(call: CompilerCall, files: FileReader): Invocation {
  const args = expandResponseFiles(call.args, call.cwd, files)
  if (typeof args === 'string') return local(args, args === 'response-file' ? unreadArgs(call.args) : undefined)
  const line = lineOf(call, args)
  const parsed = { call, files, args, line }
  return (
    dependencyList(parsed) ??
    dependencyLists(parsed) ??
    moduleScan(parsed) ??
    preprocessorTest(parsed) ??
    notACompile(call, line) ??
    configureTest(parsed) ??
    precompiledHeader(parsed) ??
    severalCompiles(parsed) ??
    refusedCall(call, files, line) ??
    compile(parsed)
  )
}

/** For a compiler that could not be identified: the reason that the arguments alone give to run a call locally. */
export function apparentReason(call: Pick<CompilerCall, 'args' | 'cwd'>): LocalReason | undefined {
  if (call.args.some((arg) => arg.startsWith('@'))) return undefined
  const line = parseCommandLine('clang', call.args, false)
  const isTest = line.sources.some(({ name }) => isConfigureTest(name, call.cwd))
  return isTest ? 'configure-test' : notACompile(call, line)?.reason
}

function lineOf(call: CompilerCall, args: readonly string[]): CommandLine {
  return parseCommandLine(call.family, args, compilesCxx(call), call.tolerance)
}

function light(reason: LocalReason): LocalInvocation {
  return { kind: 'local', reason, light: true }
}

/** Recognizes calls that are not compiles, whatever their other options are. */
function notACompile({ cwd }: Pick<CompilerCall, 'cwd'>, line: CommandLine): LocalInvocation | undefined {
  const { asks, mode, sources, readsStdin, linkerInputs, refusal } = line
  if (asks) return light('not-a-compile')
  if (mode === 'preprocess') return light('preprocess-only')
  if (readsStdin) return local(isStdinTest(line) ? 'configure-test' : 'stdin-source')
  if (sources.length > 0) return undefined
  // Without a source, unknown options do not matter: configure scripts try `gcc -V` and `gcc -qversion`.
  if (linkerInputs.length === 0) return light(refusal === 'not-a-compile' ? refusal : 'no-source')
  if (mode === 'link') return local('not-a-compile')
  // libtool tests whether the compiler accepts `conftest.rc`.
  if (linkerInputs.some((name) => isConfigureTest(name, cwd))) return light('configure-test')
  return local('unknown-language')
}

/** Recognizes `-MM x.c -o x.d` and `-MM x.c > x.d`, which list dependencies without compiling. */
function dependencyList(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, files, args, line } = parsed
  if (!listsDependencies(call, args, line)) return undefined
  const written = { ...line, mode: 'assembly', dependencies: new DependencyOptions() } as const
  const invocation = refusedCall(call, files, line) ?? readCompile({ ...parsed, line: written })
  if (invocation.kind === 'local') return undefined
  const output = line.output ?? STDOUT_NAME
  return { ...light('preprocess-only'), localOnly: { ...invocation, mode: 'dependencies', output } }
}

/** Recognizes `-MM *.c > x.d`. Compilers process the sources in order and continue after one that fails. */
function dependencyLists({ call, files, args, line }: ParsedCall): LocalInvocation | undefined {
  const { sources, output, explicitLanguage } = line
  const names = sources.map(({ name }) => name)
  if (names.length < 2 || output !== undefined || !listsDependencies(call, args, line)) return undefined
  // An old gcc checks them too. It then prints a message of its own, after which a split call runs again as one.
  const stops =
    FAMILIES[call.family].driver.checksSourcesFirst && !names.every((name) => files.exists(inFolder(call.cwd, name)))
  const lines = !stops && explicitLanguage === undefined ? linesOfSources(args, names) : undefined
  const lists = lines?.map((args) => dependencyList({ call: { ...call, args }, files, args, line: lineOf(call, args) }))
  const localOnlyCalls = lists?.flatMap((list) => list?.localOnly ?? []) ?? []
  return localOnlyCalls.length === names.length ? { ...light('preprocess-only'), lists: localOnlyCalls } : undefined
}

/** Recognizes gcc's `-E -fdeps-file=`, which CMake runs for every C++20 source before it compiles any. */
function moduleScan(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, args, line } = parsed
  const { modules, output, asks, readsStdin, namedOutputs } = line
  if (modules?.kind !== 'scan' || output === undefined || asks || readsStdin || namedOutputs.length > 1)
    return undefined
  if (args.some((arg) => arg !== '-E' && PREPROCESSING.has(arg)) || call.env.has('CXX_MODULE_MAPPER')) return undefined
  // Files beside the output, such as `.dwo`, come from later stages.
  const invocation = acceptedCompile(parsed, { mode: 'object', suffixes: [] })
  return invocation && { ...light('preprocess-only'), localOnly: { ...invocation, mode: 'dependencies' } }
}

/** Whether the call does nothing but list what its sources include. */
function listsDependencies(call: CompilerCall, args: readonly string[], line: CommandLine): boolean {
  const { mode, asks, dependencies, linkerInputs, readsStdin } = line
  const asked = args.filter((arg) => PREPROCESSING.has(arg))
  if (mode !== 'preprocess' || asked.length !== 1 || !LISTS.has(asked[0] ?? '') || asks) return false
  if (dependencies.headers !== undefined || dependencies.file !== undefined || args !== call.args) return false
  return linkerInputs.length === 0 && !readsStdin
}

const LISTS: ReadonlySet<string> = new Set(['-M', '-MM'])
const PREPROCESSING: ReadonlySet<string> = new Set([...LISTS, '-E', '-MG'])

/** Recognizes a configure test that only preprocesses: `-E conftest.c`, or Meson's `-E -P`. */
function preprocessorTest(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, args, line } = parsed
  const { mode, sources, asks, readsStdin } = line
  if (mode !== 'preprocess' || args !== call.args || !sources.some(({ name }) => isConfigureTest(name, call.cwd)))
    return undefined
  if (asks || readsStdin || args.some((arg) => arg !== '-E' && PREPROCESSING.has(arg))) return undefined
  // `-P` is refused for compiles, but only leaves out line markers here.
  const plain = args.map((arg) => (arg === '-P' ? '-E' : arg))
  const invocation = acceptedCompile(parsed, { mode: 'assembly', refusal: lineOf(call, plain).refusal })
  if (invocation === undefined || invocation.dependency !== undefined || invocation.modules) return undefined
  const output = line.output ?? STDOUT_NAME
  return { ...light('configure-test'), localOnly: { ...invocation, mode: 'dependencies', output } }
}

function configureTest(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, line } = parsed
  if (!line.sources.some(({ name }) => isConfigureTest(name, call.cwd))) return undefined
  const test = light('configure-test')
  const localOnly = localOnlyCall(parsed)
  return localOnly === undefined ? test : { ...test, localOnly }
}

/**
 * Recognizes a call that builds a precompiled header. It runs locally, where its users wait for it, but the result is
 * cached.
 */
function precompiledHeader(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, line } = parsed
  const { precompiles, mode, forcedIncludes } = line
  const output = precompiles ? (line.output ?? defaultPrecompiledName(call, line)) : undefined
  if (output === undefined || !(mode === 'object' || mode === 'link')) return undefined
  if (FAMILIES[call.family].precompiled.chainsForcedIncludes && forcedIncludes.length > 0) return undefined
  const invocation = acceptedCompile(parsed, { precompiles: false, output, mode: 'object' })
  return invocation && { ...local('precompiled-header'), localOnly: { ...invocation, mode: 'precompile' } }
}

/** The output of `-c a.h`. Undefined if the call writes further files, whose names do not follow from that one. */
function defaultPrecompiledName({ family }: CompilerCall, line: CommandLine): string | undefined {
  const { sources, dependencies, suffixes, namedOutputs } = line
  const { defaultSuffix } = FAMILIES[family].precompiled
  if (hasDependencyOptions(dependencies) || suffixes.length + namedOutputs.length > 0) return undefined
  return sources[0] && defaultSuffix && sources[0].name + defaultSuffix
}

/** The call as a single action, including its link step; undefined if it has other effects. */
function localOnlyCall(parsed: ParsedCall): CompileInvocation | undefined {
  const { call, files, args, line } = parsed
  const invocation = acceptedCompile(parsed)
  if (invocation === undefined || args !== call.args) return undefined
  if (invocation.mode !== 'link') return invocation
  const more = line.dependencies.headers !== undefined || invocation.extraOutputs.length > 0 || writesDsym(call, line)
  return more || !files.mayBeReplaced(inFolder(call.cwd, invocation.output)) ? undefined : invocation
}

function severalCompiles(parsed: ParsedCall): LocalInvocation | undefined {
  const { call, files, args, line } = parsed
  const isSeveral = line.sources.length > 1
  // Other calls that link one source are compiles of the mode `link`.
  const isLink = line.mode === 'link' && (isSeveral || line.options.some(({ trait }) => trait === 'one-call'))
  if (!(isSeveral || isLink) || args !== call.args || (isLink && writesDsym(call, line))) return undefined
  const separate = separateCalls(parsed, (one) => parseInvocation(one, files))
  return separate && { ...local(isSeveral ? 'several-sources' : 'not-a-compile'), separate }
}

/** Finds a reason to run locally in the arguments or the environment. */
function refusedCall(call: CompilerCall, files: FileReader, line: CommandLine): LocalInvocation | undefined {
  const { sources, refusal, precompiles, mode, linkerInputs } = line
  if (sources.length > 1 || (mode !== 'link' && linkerInputs.length > 0)) return local('several-sources')
  if (refusal !== undefined) return local(refusal, line.refusedOption)
  if (precompiles) return local('precompiled-header')
  if (line.modules?.kind === 'named' && !hasReproducibleInterfaces(call.toolchain?.version))
    return local('modules', 'modules with clang before 19')
  if (!sources.every(({ name }) => isFileName(name))) return local('no-source')
  const isEmpty = (name: string) => name === NULL_DEVICE && mode !== 'link'
  if (sources.some(({ name }) => !isEmpty(name) && isSpecialFile(files, call.cwd, name))) return local('stdin-source')
  const special = line.forcedIncludes.find((name) => isSpecialFile(files, call.cwd, name))
  if (special !== undefined) return local('extra-input', special)
  const variable = variableObjection(call, files, line)
  return variable === undefined ? undefined : local('environment', variable)
}

/** The environment variable that keeps this call local, if any. */
function variableObjection(call: CompilerCall, files: FileReader, line: CommandLine): string | undefined {
  const args = argsOf(sharedOptions(line.options))
  if (takesDeploymentTargetFromEnvironment({ ...call, args })) return 'MACOSX_DEPLOYMENT_TARGET'
  if (hasSpecsInLibraryPath(call, files)) return 'LIBRARY_PATH'
  return takesSdkFromEnvironment(call, line) ? 'SDKROOT' : refusedVariable(call.env)
}

/** `SDKROOT` only matters for Apple's targets, and to clang only without `-isysroot`, which `ImplicitOptions` adds where it can. */
function takesSdkFromEnvironment(call: CompilerCall, line: CommandLine): boolean {
  if (!call.env.has('SDKROOT')) return false
  const hasSysroot = line.options.some(({ trait }) => trait === 'sdk')
  if (hasSysroot && FAMILIES[call.family].driver.sysrootOverridesSdkRoot) return false
  const target = callTarget(call, line)
  return target === undefined || isAppleTarget(target)
}

function callTarget({ toolchain }: CompilerCall, { options }: CommandLine): string | undefined {
  return targetOf(argsOf(sharedOptions(options)), toolchain?.target)
}

/** For Apple's targets, a driver that compiles with debug information and links also runs dsymutil; one that only links does not. */
function writesDsym(call: CompilerCall, line: CommandLine): boolean {
  const level = line.options.findLast(({ args: [option = ''] }) => option.startsWith('-g'))?.args[0]
  return level !== undefined && level !== '-g0' && isAppleTarget(callTarget(call, line))
}

function compile(parsed: ParsedCall): CompileInvocation | LocalInvocation {
  const { call, line } = parsed
  const invocation = readCompile(parsed)
  if (invocation.kind === 'local' || invocation.mode !== 'link') return invocation
  if (writesDsym(call, line)) return local('extra-output', '-g in a call that also links')
  return linksAsOne(parsed, invocation.source) ? local('not-a-compile') : invocation
}

/** The call as a compile, if nothing objects to its command line with these changes. */
function acceptedCompile(parsed: ParsedCall, changes?: Partial<CommandLine>): CompileInvocation | undefined {
  const line = { ...parsed.line, ...changes }
  const invocation = refusedCall(parsed.call, parsed.files, line) ?? readCompile({ ...parsed, line })
  return invocation.kind === 'compile' ? invocation : undefined
}

function readCompile(parsed: ParsedCall): Invocation {
  const { call, files, args, line } = parsed
  const { family, cwd } = call
  const { mode, sources, options, suffixes, namedOutputs, modules } = line
  const source = sources[0]
  if (source === undefined || mode === 'preprocess') return local('no-source')
  const { name, language } = source
  if (language === undefined) return local('unknown-language')

  const requested = dependencyOutput(line.dependencies, { family, source: name, output: line.output })
  const output = line.output ?? (mode === 'link' ? 'a.out' : withSuffix(baseName(name), OBJECT_SUFFIX[mode]))
  const extraOutputs = [...suffixes.map((suffix) => withSuffix(output, suffix)), ...namedOutputs]
  const exported = modules?.kind === 'map' && exportedInterface(files, cwd, modules.map, name)
  if (exported) extraOutputs.push(exported)
  if (requested === 'unclear')
    return local('unknown-option', args.filter((arg) => /^(?:-Wp,(?:.*,)?)?-M/.test(arg)).join(' '))
  // Compilers write no dependency file for sources that need no preprocessing.
  const dependency = isPreprocessed(language) || language === 'assembler' ? undefined : requested
  const objection = outputObjection(parsed, { source: name, output, extraOutputs, mode, dependency })
  if (objection !== undefined) return objection
  const profiled = { family, mode, source: name, output, cwd, options }
  if (removesCoverage(parsed, profiled)) return local('profile', '-frandom-seed with an existing .gcda file')
  return {
    kind: 'compile',
    family,
    language,
    source: name,
    mode,
    output,
    extraOutputs,
    extraInputs: [...line.namedInputs, ...line.precompiled, ...profileInputs(line.profilesUsed, profiled)],
    precompiled: line.precompiled,
    ...(modules && { modules }),
    ...treeNeed({ ...parsed, language, dependency: requested }),
    dependency,
    options: sharedOptions(options),
    args,
  }
}

const OBJECT_SUFFIX = { object: '.o', assembly: '.s' } as const

/** Outputs are renamed into place, so anything already at their paths must be a regular file. */
function outputObjection(
  { call: { cwd }, files, line: { linkerInputs } }: ParsedCall,
  compile: Pick<CompileInvocation, 'source' | 'output' | 'extraOutputs' | 'mode' | 'dependency'>,
): LocalInvocation | undefined {
  const { source, output, extraOutputs, mode, dependency } = compile
  const unnamed = [output, ...extraOutputs].find((name) => !isFileName(name) || isDevice(name))
  if (unnamed !== undefined) return local('output-not-a-file', unnamed)
  if (extraOutputs.length > 0 && mode !== 'object') return local('extra-output', extraOutputs[0])
  const written = [output, ...(dependency === undefined ? [] : [dependency.path]), ...extraOutputs]
  if (outputsCollide(files, cwd, { inputs: [source, ...linkerInputs], outputs: written }))
    return local('output-not-a-file')
  const named = [source, ...written].map((name) => resolve(cwd, name))
  // Devices were checked above or are left to the linker.
  const ofKernel = [cwd, ...named].find((path) => isOfKernel(path) && !isDevice(path))
  if (ofKernel !== undefined) return local('system-folder', ofKernel)
  // The local linker writes the executable itself.
  if (mode === 'link') return undefined
  const kept = written.find((name) => !isDevice(name) && !files.mayBeReplaced(inFolder(cwd, name)))
  return kept === undefined ? undefined : local('output-not-a-file', kept)
}

/** Whether gcc would delete an existing `.gcda` file. With `-frandom-seed` it has no stamp to detect stale data by. */
function removesCoverage({ files, args, line: { suffixes } }: ParsedCall, profiled: ProfileContext): boolean {
  if (FAMILIES[profiled.family].outputs.profileFormat !== 'gcda' || !suffixes.includes('.gcno')) return false
  if (!args.some((arg) => arg.startsWith('-frandom-seed'))) return false
  return countFiles(profiled).some((path) => files.exists(inFolder(profiled.cwd, path)))
}

/** A call that compiles and links can be split only if the compile writes nothing but its object. */
function linksAsOne({ call, args, line }: ParsedCall, source: string): boolean {
  const { options, suffixes, namedOutputs, dependencies, architectures } = line
  return (
    suffixes.length + namedOutputs.length > 0 ||
    architectures > 0 ||
    dependencies.headers !== undefined ||
    options.some(({ trait }) => trait === 'one-call') ||
    warnsInLink(call.family, options) ||
    mayHaveLinkerScript(line) ||
    args !== call.args || // The expanded `@file` may be too long for a command line.
    args.includes('--') || // The link command may need `-x none`, which cannot follow `--`.
    args.indexOf(source) !== args.lastIndexOf(source)
  )
}
