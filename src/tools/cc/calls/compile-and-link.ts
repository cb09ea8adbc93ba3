import { sha256 } from '../../../base/data/digest.ts'
import { baseName, inFolder, isDevice, isFileName, withSuffix } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import type { CommandLine, ParsedCall } from './classified-line.ts'
import { hasDependencyOptions } from './dependency-options.ts'
import type { ClassifiedOption, CompilerCall, Invocation, SeparateCalls } from './invocation.ts'
import { outputsCollide } from './local-files.ts'
import { inputKind } from './source-language.ts'

/** The options that clang ignores silently in a call that only links. It warns that others, such as `-Wa,`, are unused. */
const SILENT_IN_LINKS =
  /^-(?:[fgDUIOG]|m(?!llvm)|W(?!a,)|-?std=|i(?:system|quote|dirafter|nclude|macros|sysroot)|-?(?:target|sysroot|param)|stdlib=|nostd\w*inc|pedantic|(?:ansi|pg|pipe|pthread|w|Qunused-arguments|-no-default-config|-(?:start|end)-no-unused-arguments)$)/

/** Whether the driver would warn about one of these options if the call only linked, which it does not when it also compiles. */
export function warnsInLink(family: CompilerFamily, options: readonly ClassifiedOption[]): boolean {
  const mayWarn = ({ stage, args: [option = ''] }: ClassifiedOption) =>
    stage !== 'link' && !SILENT_IN_LINKS.test(option)
  return FAMILIES[family].driver.warnsOfUnusedOptions && options.some(mayWarn)
}

/** A linker option that names a script. `-Ttext` and the like give addresses. */
const SCRIPT_OPTION = /^(?:-T(?!(?:text|data|bss|\w+-segment)(?:=|$))|-dT|--?(?:default-)?script(?:=|$))/
/** A script among the linker's own arguments, or a response file, which may name one. */
const SCRIPT_FILE = /^(?:-l:|[^-]).*\.lds?$|^@(?!(?:rpath|loader_path|executable_path)\b)/
const OBJECT_OR_LIBRARY = /\.(?:[ao]|lo|obj|lib|res|dll|dylib|tbd|so(?:\.\d+)*)$/i

/**
 * Whether the link may have a linker script. Its patterns, such as `*.o(.data)` or `*startup*(.text)`, select sections
 * by the names of the objects, and the driver names its temporary objects differently than we do.
 */
export function mayHaveLinkerScript({ options, linkerInputs }: Pick<CommandLine, 'options' | 'linkerInputs'>): boolean {
  const linkerArgs = options.flatMap(({ stage, args }) => (stage === 'link' ? args.join(',').split(',') : []))
  // The linker reads an input of any other format as a script.
  return (
    linkerArgs.some((arg) => SCRIPT_OPTION.test(arg) || SCRIPT_FILE.test(arg)) ||
    !linkerInputs.every((name) => OBJECT_OR_LIBRARY.test(name))
  )
}

/**
 * Splits a call that compiles and links into one compile for each source and a link, if these do the same. The objects
 * are hidden files beside the output. Their names are part of cache keys, so they are the same in every build.
 */
function compilesAndLink({ call, files, line }: ParsedCall, headers: readonly string[]): SeparateCalls | undefined {
  const { args, cwd, family } = call
  const { sources, output = 'a.out', options, dependencies, refusal, suffixes, namedOutputs, architectures } = line
  const names = sources.map(({ name }) => name)
  if (refusal !== undefined || suffixes.length + namedOutputs.length + architectures > 0) return undefined
  if (hasDependencyOptions(dependencies) || args.some((arg) => arg === '--' || arg.startsWith('-x'))) return undefined
  if (options.some(needsOneCall) || warnsInLink(family, options) || mayHaveLinkerScript(line)) return undefined
  if (![output, ...names].every((name) => isFileName(name) && !isDevice(name))) return undefined
  // The driver reports missing files first. A source that is named twice may be the value of an option.
  const isPlainSource = (name: string) =>
    args.indexOf(name) === args.lastIndexOf(name) && files.exists(inFolder(cwd, name))
  if (!names.every(isPlainSource)) return undefined
  // gcc refuses to overwrite a source, but the link would no longer name any.
  if (outputsCollide(files, cwd, { inputs: [...names, ...line.linkerInputs], outputs: [output] })) return undefined

  const prefix = `${output.slice(0, -baseName(output).length)}.hg-${sha256([output, ...names].join('\0')).slice(0, 12)}`
  const compiled = names.slice(0, names.length - headers.length)
  const objects = new Map(compiled.map((name, index) => [name, `${prefix}-${index}`]))
  // gcc's specs may let a flag like -shared or -static change the compile. clang would call it unused.
  const keepsFlags = !FAMILIES[family].driver.warnsOfUnusedOptions
  const read = options.filter(
    ({ stage, args: [option = ''] }) => stage !== 'link' || (keepsFlags && LINK_FLAG.test(option)),
  )
  const compiles = [...objects].map(([name, object]) => ['-c', ...read.flatMap(({ args }) => args), name, '-o', object])
  const linkArgs = args.map((arg) => objects.get(arg) ?? arg)
  return { compiles, link: { args: linkArgs, sources: compiled, objects: [...objects.values()], prefix } }
}

const LINK_FLAG = /^-(?:shared|static|(?:no-?|static-)?pie|r)$/

/** Such options record the command line, or name files after the call's output. */
export function needsOneCall({ trait, stage, args: [option = ''] }: ClassifiedOption): boolean {
  return trait === 'one-call' && stage !== 'link' && !option.startsWith('-flto')
}

/**
 * Splits a call that compiles several sources, or that also links, into calls with one source each, if these do the
 * same. `parse` classifies each of them.
 */
export function separateCalls(
  parsed: ParsedCall,
  parse: (call: CompilerCall) => Invocation,
): SeparateCalls | undefined {
  const { call, line } = parsed
  const calls = (line.mode === 'link' ? compilesAndLink : separateCompiles)(parsed, trailingHeaders(call, line))
  const isPlain = (part: Invocation) => part.kind === 'compile' && part.extraOutputs.length === 0
  return calls?.compiles.every((args) => isPlain(parse({ ...call, args }))) ? calls : undefined
}

/** Splits `-c a.c b.c`. Drivers compile each source independently and continue after one that fails. */
function separateCompiles({ call, files, line }: ParsedCall, headers: readonly string[]): SeparateCalls | undefined {
  const { sources, mode, output, linkerInputs, readsStdin, explicitLanguage, options, dependencies, refusal } = line
  const { args, cwd } = call
  const names = sources.map(({ name }) => name)
  if (names.length < 2 || mode !== 'object' || output !== undefined || refusal !== undefined) return undefined
  if (linkerInputs.length > 0 || readsStdin || explicitLanguage !== undefined || dependencies.file !== undefined)
    return undefined
  // A recorded command line would name all of the sources.
  if (args.includes('--') || options.some(needsOneCall)) return undefined
  // The driver reports missing files before any other output, so splitting the call would reorder messages.
  const there = names.every((name) => isFileName(name) && !isDevice(name) && files.exists(inFolder(cwd, name)))
  const compiled = names.slice(0, names.length - headers.length)
  const objects = new Set(compiled.map((name) => withSuffix(baseName(name), '')))
  if (!there || objects.size < compiled.length) return undefined
  const compiles = linesOfSources(args, names)?.slice(0, compiled.length)
  return compiles && { compiles, ...(headers.length > 0 && { headers: args.filter((arg) => !compiled.includes(arg)) }) }
}

/**
 * Splits a command line into one per source, keeping all other arguments. Undefined if a source appears twice, because
 * one occurrence may be the value of an option.
 */
export function linesOfSources(
  args: readonly string[],
  sources: readonly string[],
): readonly (readonly string[])[] | undefined {
  const all = new Set(sources)
  const others: string[] = []
  /** The number of other arguments before each source. */
  const positions = new Map<string, number>()
  for (const arg of args) {
    if (!all.has(arg)) others.push(arg)
    else if (positions.has(arg)) return undefined
    else positions.set(arg, others.length)
  }
  return sources.map((source) => others.toSpliced(positions.get(source) ?? others.length, 0, source))
}

/**
 * The headers that follow a call's last source, as in `*.c *.h` or make's `$^`, if a later call can precompile them.
 * An earlier header is different, because the sources behind it may read its precompiled form.
 */
function trailingHeaders({ args, family }: CompilerCall, { sources }: CommandLine): readonly string[] {
  // clang may call an option unused once the sources are gone.
  if (FAMILIES[family].driver.warnsOfUnusedOptions || args.some((arg) => /^-(?:x|-language)/.test(arg))) return []
  const names = sources.map(({ name }) => name)
  const last = names.findLastIndex((name) => !('header' in inputKind(name, undefined, false)))
  return last < 0 ? [] : names.slice(last + 1)
}
