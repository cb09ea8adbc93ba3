import { forwardedArgs } from '../option-allowlist/forwarded.ts'
import type { ValuePosition } from '../option-allowlist/option.ts'

/** The options of a command line that affect the search for included files. Directories are as written. */
export type IncludeOptions = Readonly<ReturnType<typeof noOptions>>

/** A directory that is searched in order with those of another option: `position` is the number of those before it. */
interface PlacedFolder {
  readonly path: string
  readonly position: number
}

function noOptions() {
  return {
    quote: [] as string[],
    bracket: [] as string[],
    system: [] as string[],
    /** Values of `-cxx-isystem`, which only C++ searches. */
    cxxSystem: [] as string[],
    after: [] as string[],
    embed: [] as string[],
    /** Values of `-F`, among `bracket`. */
    frameworks: [] as PlacedFolder[],
    /** Values of `-iframework`. */
    systemFrameworks: [] as string[],
    /** Values of `-iwithprefixbefore`, each with the `-iprefix` before it. */
    prefixedBracket: [] as string[],
    /** The same for `-iwithprefix`, among `system`. */
    prefixedSystem: [] as PlacedFolder[],
    /** The values of `-include` and `-imacros`, in order. */
    forcedIncludes: [] as string[],
    /** Values of `-D`. */
    defines: [] as string[],
    /** `-isysroot`, or else `--sysroot`. */
    sysroot: undefined as string | undefined,
    /** Arguments that change the default search path or the driver's decision: target, sysroot, `-nostdinc`. */
    targetArgs: [] as string[],
    /** The first option whose effect on includes is not supported. */
    unsupported: undefined as string | undefined,
  }
}

/** Each of these roles only collects its values. */
type List =
  'quote' | 'bracket' | 'system' | 'cxxSystem' | 'after' | 'embed' | 'systemFrameworks' | 'forcedIncludes' | 'defines'
/** The driver has to be asked with these. */
type TargetRole = 'target' | 'sysroot' | 'isysroot' | 'prefix'

interface Row {
  readonly value: ValuePosition
  readonly names: string
  readonly role:
    | List
    | TargetRole
    | 'frameworks'
    | 'prefixedBracket'
    | 'prefixedSystem'
    | 'charset'
    | 'ignored'
    | 'unsupported'
}

const ROWS: readonly Row[] = [
  { value: 'either', names: '-I --include-directory=', role: 'bracket' },
  { value: 'next', names: '--include-directory', role: 'bracket' },
  { value: 'either', names: '-iquote', role: 'quote' },
  { value: 'either', names: '-isystem', role: 'system' },
  { value: 'either', names: '-cxx-isystem', role: 'cxxSystem' },
  { value: 'either', names: '-idirafter --include-directory-after=', role: 'after' },
  { value: 'next', names: '--include-directory-after', role: 'after' },
  { value: 'glued', names: '--embed-dir=', role: 'embed' },
  { value: 'next', names: '--embed-dir', role: 'embed' },
  { value: 'none', names: '-I- --include-barrier', role: 'unsupported' },
  { value: 'either', names: '-include -imacros', role: 'forcedIncludes' },
  { value: 'glued', names: '--include= --imacros=', role: 'forcedIncludes' },
  { value: 'next', names: '--include --imacros', role: 'forcedIncludes' },
  { value: 'either', names: '-D', role: 'defines' },
  { value: 'glued', names: '--define-macro=', role: 'defines' },
  { value: 'next', names: '--define-macro', role: 'defines' },
  { value: 'glued', names: '--sysroot=', role: 'sysroot' },
  { value: 'next', names: '--sysroot', role: 'sysroot' },
  { value: 'either', names: '-isysroot', role: 'isysroot' },
  { value: 'either', names: '-imultilib -imultiarch', role: 'target' },
  { value: 'next', names: '-target -arch -resource-dir', role: 'target' },
  { value: 'glued', names: '-m --target= -stdlib= -resource-dir= --gcc-toolchain=', role: 'target' },
  { value: 'none', names: '-EB -EL -nostdinc -nostdinc++ -nobuiltininc -nostdlibinc -ibuiltininc', role: 'target' },
  { value: 'none', names: '--no-standard-includes -ffreestanding', role: 'target' },
  { value: 'glued', names: '--gcc-triple= --gcc-install-dir=', role: 'target' },
  { value: 'none', names: '--no-default-config -no-canonical-prefixes -canonical-prefixes', role: 'target' },
  // Embedded toolchains select a multilib, which has its own headers, by these options.
  { value: 'none', names: '-fexceptions -fno-exceptions -frtti -fno-rtti', role: 'target' },
  // With these, clang before 19 flushes denormals if its gcc has crtfastmath.o.
  { value: 'none', names: '-Ofast -ffast-math -funsafe-math-optimizations -ffp-model=fast', role: 'target' },
  { value: 'either', names: '-stdlib++-isystem', role: 'target' },
  { value: 'either', names: '-iprefix', role: 'prefix' },
  { value: 'either', names: '-iwithprefixbefore', role: 'prefixedBracket' },
  { value: 'either', names: '-iwithprefix', role: 'prefixedSystem' },
  { value: 'glued', names: '-finput-charset=', role: 'charset' },
  { value: 'either', names: '-F', role: 'frameworks' },
  { value: 'either', names: '-iframework', role: 'systemFrameworks' },
  { value: 'either', names: '-iframeworkwithsysroot -iwithsysroot -isystem-after', role: 'unsupported' },
  { value: 'either', names: '-ivfsoverlay -B --config -fmodule-map-file=', role: 'unsupported' },
  { value: 'next', names: '-working-directory', role: 'unsupported' },
  { value: 'none', names: '-remap -traditional-cpp -fms-compatibility', role: 'unsupported' },
  { value: 'next', names: '-mllvm -include-pch', role: 'ignored' },
  // The query omits options that some code models need: the kernel model conflicts with the default PIC.
  { value: 'glued', names: '-mcmodel=', role: 'ignored' },
]

const ENTRIES = ROWS.flatMap(({ value, names, role }) => names.split(' ').map((name) => ({ name, value, role })))
const BY_NAME = new Map(ENTRIES.map((entry) => [entry.name, entry]))
/** Longest first, so that the longest prefix matches. `-I-` is matched as a whole argument. */
const GLUED = ENTRIES.filter(({ value }) => value === 'glued' || value === 'either').sort(
  (a, b) => b.name.length - a.name.length,
)

/** Charsets in which every directive is spelled in ASCII. */
const PLAIN_CHARSET = /^(?:utf-?8|us-ascii|ascii|iso-?8859-?\d+|latin-?\d+)$/i

/** Extracts the include options from a parsed command line, ignoring all other options. */
export function includeOptions(options: readonly { readonly args: readonly string[] }[]): IncludeOptions {
  const reader = new OptionReader()
  for (const { args } of options) {
    const [, passed = ''] = args
    const forwarded = forwardedArgs(args)
    if (forwarded === undefined) reader.readOne(args, 0)
    else if (passed.startsWith(`${WITH_SYSROOT}/`)) reader.belowSysroot.push(passed.slice(WITH_SYSROOT.length))
    else reader.readForwarded(forwarded)
  }
  return reader.done()
}

const WITH_SYSROOT = '-iwithsysroot'

class OptionReader {
  readonly #found = noOptions()
  /** The last value of each of these options. */
  readonly #last: Partial<Record<TargetRole, string>> = {}
  /** The driver passes `-Xclang` options last, so these follow every `-isystem`. */
  readonly belowSysroot: string[] = []

  /** Reads the option at `at` and returns the number of arguments consumed. */
  readOne(args: readonly string[], at: number): number {
    const arg = args[at] ?? ''
    const exact = BY_NAME.get(arg)
    const entry = exact ?? GLUED.find(({ name }) => arg.startsWith(name))
    if (entry === undefined) return 1
    const apart = exact !== undefined && (entry.value === 'next' || entry.value === 'either')
    const value = apart ? (args[at + 1] ?? '') : arg.slice(entry.name.length)
    const taken = apart ? 2 : 1
    this.#apply(entry.role, value, args.slice(at, at + taken))
    return taken
  }

  /** Reads arguments that bypass the driver, and so cannot make it select other directories. */
  readForwarded(args: readonly string[]): void {
    const { length } = this.#found.targetArgs
    for (let at = 0; at < args.length;) at += this.readOne(args, at)
    this.#found.targetArgs.length = length
  }

  done(): IncludeOptions {
    const found = this.#found
    found.sysroot = this.#last.isysroot ?? this.#last.sysroot
    found.system.push(...this.belowSysroot.map((path) => `${found.sysroot}${path}`))
    // A compiler does not report its built-in sysroot.
    if (this.belowSysroot.length > 0 && !found.sysroot) found.unsupported ??= WITH_SYSROOT
    return found
  }

  #apply(role: Row['role'], value: string, args: readonly string[]): void {
    const found = this.#found
    switch (role) {
      case 'target':
      case 'sysroot':
      case 'isysroot':
      case 'prefix': // gcc also looks for its own headers below the last prefix.
        this.#last[role] = value
        found.targetArgs.push(...args)
        break
      case 'frameworks':
        found.frameworks.push({ path: value, position: found.bracket.length })
        break
      case 'prefixedBracket':
      case 'prefixedSystem': {
        const path = (this.#last.prefix ?? '') + value
        // gcc does not report its default prefix, and unlike in other directories, `=` does not stand for the sysroot.
        if (this.#last.prefix === undefined || /^[=$]/.test(path)) found.unsupported ??= args[0]
        if (role === 'prefixedBracket') found.prefixedBracket.push(path)
        else found.prefixedSystem.push({ path, position: found.system.length })
        break
      }
      case 'charset':
        if (!PLAIN_CHARSET.test(value)) found.unsupported ??= args[0]
        break
      case 'unsupported':
        found.unsupported ??= args[0]
        break
      default:
        if (role !== 'ignored') found[role].push(value)
    }
  }
}
