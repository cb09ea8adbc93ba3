import { oncePerObject } from '../../base/collections/memoize.ts'
import type { NamedPaths } from '../../execution/calls/named-paths.ts'
import { gccStylePaths } from '../shared/named-paths.ts'

/** What an option means for the plan. Those without a role only have to be part of the key. */
export type Role =
  | 'compiles'
  | 'device-code'
  | 'lists'
  | 'output'
  | 'dependencies'
  | 'dependency-file'
  | 'dependency-format'
  | 'language'
  | 'options-file'
  | 'host-compiler'
  | 'architecture'
  | 'records-times'
  | 'threads'

export interface NvccOption {
  /** Its short name. */
  readonly name: string
  /** The values that it may have. Undefined if it takes none. */
  readonly value?: RegExp
  readonly role?: Role
}

const ANY = /^/
const WORD = /^[\w+.,-]+$/
/** nvcc writes file names into shell commands, and splits some at commas. */
export const FILE_NAME = /^[^-"$`\\,\n][^"$`\\,\n]*$/

/** Options for one of nvcc's programs, separated by commas or spaces. */
function listOf(...options: readonly string[]): RegExp {
  const one = `(?:${options.join('|')})`
  return new RegExp(`^${one}(?:[, ]${one})*$`)
}

/** Patterns for the options that users may pass to ptxas. */
export const PTXAS_OPTIONS: readonly string[] = [
  '-v|--verbose|-w|--disable-warnings|-Werror|--warning-as-error|-O[0-3]|--opt-level=[0-3]',
  '-warn-spills|--warn-on-spills|-warn-lmem-usage|--warn-on-local-memory-usage|-warn-double-usage',
  '--warn-on-double-precision-use',
  '(?:-dlcm|-dscm|-flcm|-fscm|--def-load-cache|--def-store-cache)=[a-z]{2}',
  '--force-(?:load|store)-cache=[a-z]{2}',
  String.raw`--?(?:register-usage-level|regUsageLevel|minnctapersm|maxntid|split-compile)=\d+`,
  String.raw`--?(?:(?:func-|device-function-)?maxrregcount|Ofc|Ofast-compile|e|entry|sanitize)=\w+`,
  '--?(?:fmad|allow-expensive-optimizations|device-stack-protector|pic|position-independent-code)=(?:true|false)',
  '-c|--compile-only|-ewp|--extensible-whole-program|-astoolspatch|--compile-as-tools-patch|-annotate',
  '--compiler-annotations|-disable-optimizer-consts|--disable-optimizer-constants|-no-bb-merge|--dont-merge-basicblocks',
  '-ret-end|--return-at-end|-opt-fp-atomics|--optimize-float-atomics|--?g(?:no)?-(?:tmem|tensor-memory)-access-check',
  '--?(?:legacy-bar-warp-wide-behavior|make-errors-visible-at-exit|override-directive-values|preserve-relocs)',
  '--?sp-bounds-check|--?suppress-[a-z-]+-(?:warning|info)',
]
const FOR_PTXAS = listOf(...PTXAS_OPTIONS)
const FOR_FRONT_END = listOf(
  '--display_error_number|--promote_warnings',
  String.raw`--diag_(?:suppress|remark|warning|error)[= ]\w+`,
)
const FOR_FATBINARY = listOf('--?(?:compress-all|no-asm|64)', String.raw`--?compress(?:-mode|-level)?=\w+`)

/** Each entry of `names` is a short name, followed by the long one unless that only has another hyphen. */
const ROWS: readonly (Omit<NvccOption, 'name'> & { readonly names: string })[] = [
  { names: '-c,--compile -dc,--device-c -dw,--device-w', role: 'compiles' },
  { names: '-ptx -cubin -fatbin', role: 'device-code' },
  { names: '-M,--generate-dependencies -MM,--generate-nonsystem-dependencies', role: 'lists' },
  { names: '-o,--output-file', value: FILE_NAME, role: 'output' },
  {
    names: '-MD,--generate-dependencies-with-compile -MMD,--generate-nonsystem-dependencies-with-compile',
    role: 'dependencies',
  },
  { names: '-MF,--dependency-output', value: FILE_NAME, role: 'dependency-file' },
  { names: '-MT,--dependency-target-name', value: ANY, role: 'dependency-format' },
  { names: '-MP,--generate-dependency-targets', role: 'dependency-format' },
  { names: '-x', value: WORD, role: 'language' },
  { names: '-optf,--options-file', value: FILE_NAME, role: 'options-file' },
  { names: '-ccbin,--compiler-bindir', value: FILE_NAME, role: 'host-compiler' },
  {
    names: '-arch,--gpu-architecture -code,--gpu-code -gencode,--generate-code',
    value: /^[\w=,"[\]-]+$/,
    role: 'architecture',
  },
  { names: '-G,--device-debug -lineinfo,--generate-line-info', role: 'records-times' },
  { names: '-t,--threads', value: WORD, role: 'threads' },
  // These reach the host compiler, whose own allowlist then applies.
  {
    names: `-I,--include-path -isystem,--system-include -include,--pre-include -D,--define-macro -U,--undefine-macro
      -Xcompiler,--compiler-options`,
    value: ANY,
  },
  // Only a link reads these.
  { names: '-L,--library-path -l,--library -Xlinker,--linker-options -cudart -cudadevrt', value: ANY },
  { names: '-Xnvlink,--nvlink-options -Xarchive,--archive-options -arbin,--archiver-binary -run-args', value: ANY },
  { names: '-Xptxas,--ptxas-options', value: FOR_PTXAS },
  { names: '-Xcudafe,--cudafe-options', value: FOR_FRONT_END },
  { names: '-Xfatbin,--fatbin-options', value: FOR_FATBINARY },
  {
    names: `-O,--optimize -std -m,--machine -rdc,--relocatable-device-code -maxrregcount -ftz -prec-div
      -prec-sqrt -fmad -default-stream -Werror -diag-error -diag-suppress -diag-warn -dopt -Ofc,--Ofast-compile
      -ftemplate-backtrace-limit -ftemplate-depth -compress-mode -static-global-template-stub -frandom-seed
      -device-entity-has-hidden-visibility -brief-diag,--brief-diagnostics -jtd,--jump-table-density
      -device-stack-protector -split-compile -split-compile-extended -opt-info,--optimization-info -e,--entries`,
    value: WORD,
  },
  {
    names: `-g,--debug -m64 -dlto,--dlink-time-opt -lto -use_fast_math -expt-relaxed-constexpr -extended-lambda
      -expt-extended-lambda -w,--disable-warnings -restrict -Wreorder -Wdefault-stream-launch -Wmissing-launch-bounds
      -Wext-lambda-captures-this -Wno-deprecated-declarations -Wno-deprecated-gpu-targets -res-usage,--resource-usage
      -extra-device-vectorization -allow-unsupported-compiler -noeh,--no-exceptions -no-compress -shared
      -err-no,--display-error-number -no-err-no,--no-display-error-number -keep-device-functions
      -forward-unknown-to-host-compiler -forward-unknown-to-host-linker -forward-unknown-opts -gen-opt-lto
      -nohdinitlist,--no-host-device-initializer-list -nohdmoveforward,--no-host-device-move-forward -pg,--profile
      -ewp,--extensible-whole-program -reloc-ptx,--relocatable-ptx -nodlink,--no-device-link`,
  },
]

/** The allowlist, by short and long names. */
export const OPTIONS: ReadonlyMap<string, NvccOption> = new Map(
  ROWS.flatMap(({ names, ...option }) =>
    names.split(/\s+/).flatMap((pair) => {
      const [name = '', long = `-${name}`] = pair.split(',')
      return [name, long].map((spelling) => [spelling, { ...option, name }] as const)
    }),
  ),
)

/** Options of one letter whose value may follow at once. `-l` is narrow, because `-lib` and `-ltoir` are other options. */
const JOINED = /^(?:(-[IDUL])(.+)|(-[Ot])(\d+)|(-l)(m|cu\w+))$/s

/** One option as it was written, or an input if it has no leading hyphen. */
export interface Argument {
  readonly words: readonly string[]
  /** Undefined unless the allowlist has its name. */
  readonly option?: NvccOption
  readonly value?: string | undefined
}

/** Groups a command line into options with their values, and everything else. */
export function readArguments(args: readonly string[]): readonly Argument[] {
  const read: Argument[] = []
  for (let at = 0; at < args.length; at += read.at(-1)?.words.length ?? 1) read.push(argumentAt(args, at))
  return read
}

function argumentAt(args: readonly string[], at: number): Argument {
  const word = args[at] ?? ''
  const exact = OPTIONS.get(word)
  if (exact?.value !== undefined) return { words: args.slice(at, at + 2), option: exact, value: args[at + 1] }
  if (exact !== undefined) return { words: [word], option: exact }
  for (const form of [/^([^=]+)=(.*)$/s, JOINED]) {
    const [, name = '', value] = form.exec(word)?.filter((part) => part !== undefined) ?? []
    const option = OPTIONS.get(name)
    if (option?.value !== undefined) return { words: [word], option, value }
  }
  return { words: [word] }
}

/** The paths of any command line of nvcc, whose options have long names, `=` and lists. */
export const nvccPaths = oncePerObject(
  (args: readonly string[]): NamedPaths => gccStylePaths(readArguments(args).flatMap(inGccStyle)),
)

function inGccStyle({ words, option, value }: Argument): readonly string[] {
  if (option?.role === 'compiles') return ['-c']
  if (option === undefined || value === undefined) return option ? [option.name] : words
  if (option.name === '-Xcompiler' || option.name === '-Xlinker') return value.split(/[, ]/)
  return value.split(',').flatMap((each) => (option.role === 'options-file' ? `@${each}` : [option.name, each]))
}
