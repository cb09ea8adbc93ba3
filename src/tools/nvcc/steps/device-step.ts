import { isNormalPath } from '../../../base/paths/normal-path.ts'
import { PTXAS_OPTIONS } from '../options.ts'

/** A run of cicc or ptxas, with the files that it names. */
export interface DeviceStep {
  readonly program: DeviceProgram
  readonly args: readonly string[]
  /** The code comes first. */
  readonly inputs: readonly string[]
  readonly outputs: readonly string[]
  readonly architecture: string
  readonly hasLineTables: boolean
  /** The arguments that the allowlist lacks. With any, it may use more files. */
  readonly unlisted: readonly string[]
}

export type DeviceProgram = keyof typeof SYNTAX

interface Syntax {
  /** The options that are one argument. */
  readonly flags: RegExp
  /** The options that take the next argument, by what that is. A `name` is only written into the outputs. */
  readonly valued: { readonly [Kind in ValueKind]?: RegExp }
}

function anyOf(options: string): RegExp {
  return new RegExp(`^(?:${options.trim().split(/\s+/).join('|')})$`)
}

/** Full debug information is missing on purpose: it has the names of temporary files. */
const SYNTAX = {
  cicc: {
    flags: anyOf(String.raw`
      --c\+\+\d\d --(?:gnu|clang)_version=\d+ --clang --static-host-stub --device-hidden-visibility --allow_managed
      --display_error_number --promote_warnings -w --diag_(?:suppress|remark|warning|error)=[\w,]+ --extended-lambda
      --relaxed_constexpr --device-c --unsigned_chars --unsigned_wchar_t --no_exceptions --pending_instantiations=\d+
      -m64 --no-version-ident -(?:ftz|prec_div|prec_sqrt|fmad)=[01] -fast-math --gen_div_approx_ftz -tused -O[0-3]
      --context_limit=\d+ --host-stub-linkage-explicit -kernel-params-are-restrict -extra-device-vectorization
      --unicode_source_kind=[\w-]+ --Ofast-compile=\w+ -jump-table-density=\d+ --device-stack-protector=(?:true|false)
      --keep-device-functions --brief_diagnostics --simt-only -generate-line-info -lto -gen-opt-lto -inline-info
      --no_host_device_(?:initializer_list|move_forward) --partial-link`),
    valued: {
      word: anyOf('-arch -split-compile -maxreg --frandom-seed --diag_(?:suppress|warn|warning|error)'),
      name: anyOf('--orig_src_file_name --orig_src_path_name --include_file_name'),
      input: anyOf('--module_id_file_name'),
      output: anyOf('--gen_c_file_name --stub_file_name --gen_device_file_name -olto -o'),
    },
  },
  ptxas: {
    flags: anyOf(String.raw`
      -arch=sm_\w+ -m64 --generate-line-info -e=[\w+.,-]+ ${PTXAS_OPTIONS.join(' ')}`),
    valued: { word: anyOf('--fmad'), output: anyOf('-o') },
  },
} satisfies Record<string, Syntax>

const VALUES = { word: /^\w[\w+.,-]*$/, name: /^[^-@\0][^\0]*$/, input: /^\//, output: /^\// } as const
type ValueKind = keyof typeof VALUES
const VALUE_KINDS = Object.keys(VALUES) as readonly ValueKind[]

/** Parses a program's name and arguments, from nvcc or from a peer. Undefined unless the allowlist has all of them. */
export function parseDeviceStep(argv: readonly string[]): DeviceStep | undefined {
  const step = readDeviceStep(argv)
  return step?.unlisted.length === 0 ? step : undefined
}

/** The same, with any options. Undefined if its files or its architecture are unclear. */
export function readDeviceStep([program, ...args]: readonly string[]): DeviceStep | undefined {
  if (program !== 'cicc' && program !== 'ptxas') return undefined
  const { flags, valued }: Syntax = SYNTAX[program]
  const code: string[] = []
  const unlisted: string[] = []
  const named: Record<ValueKind, string[]> = { input: [], output: [], name: [], word: [] }
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    const kind = VALUE_KINDS.find((each) => valued[each]?.test(arg))
    if (kind !== undefined) {
      at += 1
      const value = args[at] ?? ''
      if (!VALUES[kind].test(value)) return undefined
      named[kind].push(value)
    } else if (arg.startsWith('/')) code.push(arg)
    else if (!flags.test(arg)) unlisted.push(arg)
  }
  const inputs = [...code, ...named.input]
  const files = [...inputs, ...named.output]
  const architecture = args.map((arg) => /^(?:-arch=)?((?:sm|compute|lto)_\w+)$/.exec(arg)?.[1]).find(Boolean)
  const arePlain = files.every((path) => isNormalPath(path) && !path.includes('\0'))
  if (code.length !== 1 || !args.includes('-o') || !arePlain || new Set(files).size < files.length) return undefined
  if (architecture === undefined) return undefined
  const hasLineTables = args.some((arg) => /^--?generate-line-info$/.test(arg))
  return { program, args, inputs, outputs: named.output, architecture, hasLineTables, unlisted }
}
