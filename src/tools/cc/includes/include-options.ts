import { forwardedArgs } from '../option-allowlist/forwarded.ts'

/** The options of a command line that affect the search for included files. Directories are as written. */
export interface IncludeOptions {
  readonly quote: readonly string[]
  readonly bracket: readonly string[]
  readonly system: readonly string[]
  /** Values of `-cxx-isystem`, which only C++ searches. */
  readonly cxxSystem: readonly string[]
  readonly after: readonly string[]
  readonly embed: readonly string[]
  /** Values of `-F`, which is searched in order with `-I`: `position` is the number of `bracket` folders before it. */
  readonly frameworks: readonly { readonly path: string; readonly position: number }[]
  /** Values of `-iframework`. */
  readonly systemFrameworks: readonly string[]
  /** Values of `-iwithprefixbefore`, each with the `-iprefix` before it. */
  readonly prefixedBracket: readonly string[]
  /** The same for `-iwithprefix`: `position` is the number of `system` folders before it. */
  readonly prefixedSystem: readonly { readonly path: string; readonly position: number }[]
  /** The values of `-include` and `-imacros`, in order. */
  readonly forcedIncludes: readonly string[]
  /** Values of `-D`. */
  readonly defines: readonly string[]
  /** `-isysroot`, or else `--sysroot`. */
  readonly sysroot: string | undefined
  /** Arguments that change the default search path or the driver's decision: target, sysroot, `-nostdinc`. */
  readonly targetArgs: readonly string[]
  /** The first option whose effect on includes is not supported. */
  readonly unsupported: string | undefined
}

type Role =
  | 'quote'
  | 'bracket'
  | 'system'
  | 'cxx-system'
  | 'after'
  | 'embed'
  | 'framework'
  | 'system-framework'
  | 'forced'
  | 'define'
  | 'sysroot'
  | 'isysroot'
  | 'target'
  | 'charset'
  | 'prefix'
  | 'prefixed-bracket'
  | 'prefixed-system'
  | 'ignored'
  | 'unsupported'

interface Row {
  /** Where the value is: `none`, in the `next` argument, `glued` to the option, or `either` of the last two. */
  readonly value: 'none' | 'next' | 'glued' | 'either'
  readonly names: string
  readonly role: Role
}

const ROWS: readonly Row[] = [
  { value: 'either', names: '-I --include-directory=', role: 'bracket' },
  { value: 'next', names: '--include-directory', role: 'bracket' },
  { value: 'either', names: '-iquote', role: 'quote' },
  { value: 'either', names: '-isystem', role: 'system' },
  { value: 'either', names: '-cxx-isystem', role: 'cxx-system' },
  { value: 'either', names: '-idirafter --include-directory-after=', role: 'after' },
  { value: 'next', names: '--include-directory-after', role: 'after' },
  { value: 'glued', names: '--embed-dir=', role: 'embed' },
  { value: 'next', names: '--embed-dir', role: 'embed' },
  { value: 'none', names: '-I- --include-barrier', role: 'unsupported' },
  { value: 'either', names: '-include -imacros', role: 'forced' },
  { value: 'glued', names: '--include= --imacros=', role: 'forced' },
  { value: 'next', names: '--include --imacros', role: 'forced' },
  { value: 'either', names: '-D', role: 'define' },
  { value: 'glued', names: '--define-macro=', role: 'define' },
  { value: 'next', names: '--define-macro', role: 'define' },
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
  { value: 'either', names: '-iwithprefixbefore', role: 'prefixed-bracket' },
  { value: 'either', names: '-iwithprefix', role: 'prefixed-system' },
  { value: 'glued', names: '-finput-charset=', role: 'charset' },
  { value: 'either', names: '-F', role: 'framework' },
  { value: 'either', names: '-iframework', role: 'system-framework' },
  { value: 'either', names: '-iframeworkwithsysroot -iwithsysroot -isystem-after', role: 'unsupported' },
  { value: 'either', names: '-ivfsoverlay -B --config -fmodule-map-file=', role: 'unsupported' },
  { value: 'next', names: '-working-directory', role: 'unsupported' },
  { value: 'none', names: '-remap -traditional-cpp -fms-compatibility', role: 'unsupported' },
  { value: 'next', names: '-mllvm -include-pch', role: 'ignored' },
  // The query omits options that some code models need: the kernel model conflicts with the default PIC.
  { value: 'glued', names: '-mcmodel=', role: 'ignored' },
]

interface Entry {
  readonly name: string
  readonly value: Row['value']
  readonly role: Role
}

const ENTRIES: readonly Entry[] = ROWS.flatMap(({ value, names, role }) =>
  names.split(' ').map((name) => ({ name, value, role })),
)
const BY_NAME: ReadonlyMap<string, Entry> = new Map(ENTRIES.map((entry) => [entry.name, entry]))
/** Longest first, so that the longest prefix matches. `-I-` is matched as a whole argument. */
const GLUED: readonly Entry[] = ENTRIES.filter(({ value }) => value === 'glued' || value === 'either').sort(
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
  readonly quote: string[] = []
  readonly bracket: string[] = []
  readonly system: string[] = []
  /** The driver passes `-Xclang` options last, so these follow every `-isystem`. */
  readonly belowSysroot: string[] = []
  readonly cxxSystem: string[] = []
  readonly after: string[] = []
  readonly embed: string[] = []
  readonly frameworks: { path: string; position: number }[] = []
  readonly systemFrameworks: string[] = []
  readonly forcedIncludes: string[] = []
  readonly defines: string[] = []
  readonly targetArgs: string[] = []
  readonly prefixedBracket: string[] = []
  readonly prefixedSystem: { path: string; position: number }[] = []
  prefix: string | undefined
  sysroot: string | undefined
  isysroot: string | undefined
  unsupported: string | undefined

  /** Reads the option at `at` and returns the number of arguments consumed. */
  readOne(args: readonly string[], at: number): number {
    const arg = args[at] ?? ''
    const exact = BY_NAME.get(arg)
    const entry = exact ?? GLUED.find(({ name }) => arg.startsWith(name))
    if (entry === undefined) return 1
    const apart = exact !== undefined && (entry.value === 'next' || entry.value === 'either')
    const value = apart ? (args[at + 1] ?? '') : arg.slice(entry.name.length)
    const taken = apart ? 2 : 1
    ROLES[entry.role](this, value, args.slice(at, at + taken))
    return taken
  }

  /** Reads arguments that bypass the driver, and so cannot make it select other directories. */
  readForwarded(args: readonly string[]): void {
    const { length } = this.targetArgs
    for (let at = 0; at < args.length;) at += this.readOne(args, at)
    this.targetArgs.length = length
  }

  /** The directory of `-iwithprefix` or `-iwithprefixbefore`. */
  prefixed(value: string, option: string | undefined): string {
    const path = (this.prefix ?? '') + value
    // gcc does not report its default prefix, and unlike in other directories, `=` does not stand for the sysroot.
    if (this.prefix === undefined || /^[=$]/.test(path)) this.unsupported ??= option
    return path
  }

  done(): IncludeOptions {
    const { quote, bracket, after, embed, frameworks, systemFrameworks } = this
    const { cxxSystem, forcedIncludes, defines, targetArgs, belowSysroot, prefixedBracket, prefixedSystem } = this
    const sysroot = this.isysroot ?? this.sysroot
    const system = [...this.system, ...belowSysroot.map((path) => `${sysroot}${path}`)]
    // A compiler does not report its built-in sysroot.
    const unsupported = this.unsupported ?? (belowSysroot.length > 0 && !sysroot ? WITH_SYSROOT : undefined)
    const folders = { quote, bracket, system, after, embed, frameworks, systemFrameworks, sysroot }
    return { ...folders, prefixedBracket, prefixedSystem, cxxSystem, forcedIncludes, defines, targetArgs, unsupported }
  }
}

const ROLES: Readonly<Record<Role, (reader: OptionReader, value: string, args: readonly string[]) => void>> = {
  quote: (reader, value) => reader.quote.push(value),
  bracket: (reader, value) => reader.bracket.push(value),
  system: (reader, value) => reader.system.push(value),
  'cxx-system': (reader, value) => reader.cxxSystem.push(value),
  after: (reader, value) => reader.after.push(value),
  embed: (reader, value) => reader.embed.push(value),
  framework: (reader, path) => reader.frameworks.push({ path, position: reader.bracket.length }),
  'system-framework': (reader, value) => reader.systemFrameworks.push(value),
  forced: (reader, value) => reader.forcedIncludes.push(value),
  define: (reader, value) => reader.defines.push(value),
  target: (reader, _value, args) => reader.targetArgs.push(...args),
  sysroot: (reader, value, args) => {
    reader.sysroot = value
    reader.targetArgs.push(...args)
  },
  isysroot: (reader, value, args) => {
    reader.isysroot = value
    reader.targetArgs.push(...args)
  },
  charset: (reader, value, [word]) => {
    if (!PLAIN_CHARSET.test(value)) reader.unsupported ??= word
  },
  // gcc also looks for its own headers below the last prefix.
  prefix: (reader, value, args) => {
    reader.prefix = value
    reader.targetArgs.push(...args)
  },
  'prefixed-bracket': (reader, value, [word]) => reader.prefixedBracket.push(reader.prefixed(value, word)),
  'prefixed-system': (reader, value, [word]) =>
    reader.prefixedSystem.push({ path: reader.prefixed(value, word), position: reader.system.length }),
  ignored: () => undefined,
  unsupported: (reader, _value, [word]) => {
    reader.unsupported ??= word
  },
}
