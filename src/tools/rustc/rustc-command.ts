import { basename } from 'node:path'
import { LAUNCHER_FILES_MAX } from '../../base/limits/limits.ts'
import { isNormalPath } from '../../base/paths/normal-path.ts'
import { parseCompilerName } from '../../base/programs/compiler-name.ts'
import type { Untouched } from '../../contract/tool.ts'

/** A call in which cargo has one crate compiled. */
export interface RustcCommand {
  readonly source: string
  readonly outDir: string
  /** The names of the files that it writes there, the dependency file first. */
  readonly outputs: readonly [string, ...string[]]
  /** The metadata, if cargo starts dependent crates as soon as that is written. */
  readonly earlyOutput: string | undefined
  /** Whether it needs the code of its dependencies, and not only their metadata. */
  readonly links: boolean
  readonly target: string | undefined
  /** The files of its direct dependencies. */
  readonly externs: readonly string[]
  readonly dependencyFolders: readonly string[]
  /** The directories that are searched for native libraries. */
  readonly nativeFolders: readonly string[]
  /** Whether its outputs depend on their directory, or on the command line, in a way that searching them would not show. */
  readonly recordsOutDir: boolean
  /** The extension of the files with debug information that it leaves beside its outputs, one for each codegen unit. */
  readonly debugExtension: 'o' | 'dwo' | undefined
  readonly isForThisProcessor: boolean
  readonly options: readonly RustcOption[]
}

/** The name of a codegen or unstable option includes its `-C` or `-Z`. */
export interface RustcOption {
  readonly name: string
  readonly value: string
  readonly args: readonly string[]
}

/** Why a call is not cached or not distributed. */
export type Obstacle = Pick<Untouched, 'reason' | 'cause'>

const names = (words: string) => words.split(/\s+/)
const WITH_VALUE = new Set(
  names(`--crate-name --crate-type --edition --emit --out-dir --extern --target --cfg --check-cfg --cap-lints --json
  --error-format --diagnostic-width --remap-path-prefix --remap-path-scope --allow --warn --deny --forbid --force-warn
  -A -W -D -F -L -l -C -Z`),
)
const CODEGEN =
  names(`opt-level debuginfo debug-assertions overflow-checks panic lto linker-plugin-lto embed-bitcode strip
  codegen-units metadata extra-filename prefer-dynamic rpath target-cpu target-feature relocation-model code-model
  force-frame-pointers force-unwind-tables symbol-mangling-version dwarf-version split-debuginfo linker link-arg link-args
  link-dead-code link-self-contained linker-features default-linker-libraries relro-level instrument-coverage`)
/** An option keeps its name when it is stabilized, and moves from `-Z` to `-C`. */
const UNSTABLE = names('embed-metadata share-generics macro-backtrace').flatMap((name) => [`-Z${name}`, `-C${name}`])
const KNOWN = new Set([...WITH_VALUE, '--test', '-g', '-O', ...UNSTABLE, ...CODEGEN.map((name) => `-C${name}`)])

/** These change only the messages. `--json` does not belong here: it is part of a crate's hash. */
export const FORMAT_OPTIONS: readonly string[] = ['--diagnostic-width']

const FILE_OF_TYPE: ReadonlyMap<string, string> = new Map([
  ['lib', 'lib%.rlib'],
  ['rlib', 'lib%.rlib'],
  ['bin', '%'],
  ['proc-macro', 'lib%.so'],
  ['cdylib', 'lib%.so'],
  ['staticlib', 'lib%.a'],
])
const FILE_FOR_WASM: ReadonlyMap<string, string> = new Map([...FILE_OF_TYPE, ['bin', '%.wasm'], ['cdylib', '%.wasm']])

/** The launcher writes their debug files together with the dependency file, the metadata and the library. */
const CODEGEN_UNITS_MAX = LAUNCHER_FILES_MAX - 3

/** Splits arguments into options. An input is an option without a name. */
export function splitOptions(args: readonly string[]): readonly RustcOption[] {
  const options: RustcOption[] = []
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    const [, flag = '', joined] = /^(--[^=]*)(?:=(.*))?$/s.exec(arg) ?? /^(-.)(.+)?$/s.exec(arg) ?? ['', '', arg]
    const next = joined === undefined && WITH_VALUE.has(flag) ? args[++at] : undefined
    const given = joined ?? next ?? ''
    const [key = '', value = ''] = flag === '-C' || flag === '-Z' ? given.split(/=(.*)/s) : ['', given]
    options.push({ name: flag + key.replaceAll('_', '-'), value, args: next === undefined ? [arg] : [arg, next] })
  }
  return options
}

/** Parses a command line against the allowlist. The worker does the same. `host` is rustc's default target. */
export function parseRustcCommand(args: readonly string[], host = ''): RustcCommand | Obstacle {
  if (args.some((arg) => arg.startsWith('@'))) return { reason: 'unknown-option', cause: '@FILE' }
  const options = splitOptions(args)
  const all = (name: string) => options.flatMap((option) => (option.name === name ? option.value : []))
  const last = (name: string) => all(name).at(-1)
  const emits = all('--emit').flatMap((kinds) => kinds.split(','))
  const [name, outDir] = [last('--crate-name'), last('--out-dir')]
  // Without these it is a query, or a build script's test of the compiler.
  if (!name || !outDir || last('--error-format') !== 'json') return { reason: 'not-a-compile' }
  if (last('-Cincremental') !== undefined) return { reason: 'incremental' }
  const refused = options.find((option) => option.name !== '' && !isAllowed(option))
  if (refused !== undefined) return { reason: 'unknown-option', cause: refused.args.join(' ') }
  const [source = '-', another] = all('')
  if (source === '-' || another !== undefined || !emits.includes('dep-info')) return { reason: 'unknown-option' }
  const hasCode = emits.includes('link')
  const hasDebugInfo = last('-g') !== undefined || !['0', 'none', undefined].includes(last('-Cdebuginfo'))
  const split = (hasCode && hasDebugInfo && last('-Csplit-debuginfo')) || 'off'
  if (split === 'unpacked' && Number(last('-Ccodegen-units')) > CODEGEN_UNITS_MAX)
    return { reason: 'extra-output', cause: '-C codegen-units' }
  const target = last('--target') ?? host
  const isApple = target.includes('-apple-')

  const stem = name + (last('-Cextra-filename') ?? '')
  // A test without a harness has no type. If its source declares another one, the expected output is missing.
  const types = last('--test') === undefined && last('--crate-type') !== undefined ? all('--crate-type') : ['bin']
  const fileOfType = target.startsWith('wasm') ? FILE_FOR_WASM : FILE_OF_TYPE
  const code = hasCode ? [...new Set(types.flatMap((type) => fileOfType.get(type)?.replace('%', stem) ?? []))] : []
  const packages = split === 'packed' ? code.flatMap((file) => (/\.(?:rlib|a)$/.test(file) ? [] : `${file}.dwp`)) : []
  const metadata = emits.includes('metadata') ? [`lib${stem}.rmeta`] : []
  const searched = Object.groupBy(all('-L'), (value) => (value.startsWith('dependency=') ? 'crates' : 'native'))
  const folders = (values: readonly string[] = []) => values.map((value) => value.replace(/^[a-z]+=/, ''))
  return {
    source,
    outDir,
    outputs: [`${stem}.d`, ...metadata, ...packages, ...code],
    earlyOutput: hasCode && all('--json').join().includes('artifacts') ? metadata[0] : undefined,
    links: code.some((file) => !file.endsWith('.rlib')),
    target: last('--target'),
    externs: all('--extern').flatMap((value) => value.split(/=(.*)/s)[1] ?? []),
    dependencyFolders: folders(searched.crates),
    nativeFolders: folders(searched.native),
    debugExtension: split !== 'unpacked' ? undefined : isApple ? 'o' : 'dwo',
    isForThisProcessor: last('-Ctarget-cpu') === 'native',
    recordsOutDir:
      (split !== 'off' && !isApple) ||
      /-(?:msvc|uefi)$/.test(target) ||
      last('-Crpath') !== undefined ||
      args.some((arg) => /compress-debug|-gz\b/.test(arg)),
    options,
  }
}

function isAllowed({ name, value }: RustcOption): boolean {
  return KNOWN.has(name) && (VALUES[name]?.(value) ?? true)
}

const matches = (pattern: RegExp) => (value: string) => pattern.test(value)
const isPlainName = matches(/^[\w-]*$/)
const isRepeatable = (value: string) => !/uuid|shuffle|random/.test(value)

/** The options that are known only with some values. */
const VALUES: Readonly<Record<string, (value: string) => boolean>> = {
  // Further options may follow these in the same argument.
  '-g': matches(/^$/),
  '-O': matches(/^$/),
  '--crate-name': isPlainName,
  '--crate-type': (value) => FILE_OF_TYPE.has(value),
  '--emit': matches(/^(?:(?:dep-info|metadata|link),?)+$/),
  '--extern': matches(/^(?:proc_macro|\w+=\/.*)$/s),
  '--json': (value) => !value.includes('timings'),
  '--out-dir': isNormalPath,
  '--target': matches(/^[\w.-]+(?<!\.json)$/),
  '-Cextra-filename': isPlainName,
  '-Clink-arg': isRepeatable,
  '-Clink-args': isRepeatable,
  '-Clinker': isLinkerName,
  '-Clinker-plugin-lto': matches(/^(?:|yes|no|on|off|true|false)$/),
}

/** Whether a program is a C compiler or a linker. Of other programs it is not known which variables they read. */
export function isLinkerName(program: string): boolean {
  const name = basename(program)
  return parseCompilerName(name) !== undefined || /(?:^|-)(?:ld(?:\.\w+)?|lld|mold|collect2)(?:-[\d.]+)?$/.test(name)
}
