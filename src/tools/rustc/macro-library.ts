import { elfSections } from '../../toolchain/formats/elf.ts'

/** What the symbols of a procedural macro's library show. */
export interface MacroLibrary {
  /** The imports through which it could learn or do something that no system call reveals. The observer traps their use. */
  readonly trapped: readonly string[]
  /** Such an import that cannot be trapped, because it is data. */
  readonly untrappable: string | undefined
  /** The code that asks for a file's metadata only to size a buffer. */
  readonly sizeQueries: readonly Pick<ElfSymbol, 'start' | 'end'>[]
  /** Whether it may ask for a file's metadata without the C library, which nothing reports. */
  readonly queriesDirectly: boolean
  /** Whether it may ask rustc for the real path of a source, despite `--remap-path-prefix`. */
  readonly seesRealPaths: boolean
  /** Whether it may read rustc's command line, which takes no call that could be observed. */
  readonly readsArguments: boolean
}

/**
 * The functions of the C library that only compute, or that the observer sees. `environ` and the clock are missing
 * because they can be read without a system call, and `dlsym` because it leads to anything.
 */
const OBSERVABLE = new RegExp(
  `^(?:${String.raw`_Unwind_\w+ _ITM_\w+ __cxa_\w+ __gmon_start__ __tls_get_addr __errno_location __xpg_strerror_r
  __stack_chk_\w+ abort pause dl_iterate_phdr getauxval gettid syscall sched_yield poll getrandom getenv getcwd
  (?:m|c|re)alloc free posix_memalign mmap(?:64)? munmap bcmp mem(?:cmp|cpy|move|set|r?chr) strlen
  pthread_(?:key_create|key_delete|[gs]etspecific) (?:ceil|floor|round|trunc|fmod|fma|pow|exp2?|log(?:2|10)?)f?
  open64 close readv? writev? lseek64 fcntl [fl]?stat64 fstatat64 statx readlink realpath opendir readdir64 closedir dirfd
  __[fl]?xstat(?:at)?64 mkdir unlink rename`.replace(/\s+/g, '|')})$`,
)

/** `fs::read`, `fs::read_to_string`, and `read_to_end` and `read_to_string` of a `File`, in both of rustc's manglings. */
const SIZE_QUERIES = [
  /^(?:_ZN|_R(?:N[vt])+Cs[^_]+_)3std2fs(?:4read5inner|14read_to_string5inner|24buffer_capacity_required)/,
  /^_ZN\d+_\$LT\$(?:\$RF\$)?std\.\.fs\.\.File\$u20\$as\$u20\$std\.\.io\.\.Read\$GT\$\d+read_to_/,
  /^_RNvXs[^_]*_NtCs[^_]+_3std2fsR?NtB._4FileNtNtB._2io4Read\d+read_to_/,
]
/** GNU ld adds the alias. */
const ENVIRONMENT = /^(?:__)?environ$/
const REAL_PATH_QUERY = /10proc_macro.*(?:local_file|source_file)/
/** rustix makes its own system calls. A stripped library still has its name in the paths for panics. */
const DIRECT_QUERY = /6rustix.*\d[fl]?stat/
const ARGUMENTS_QUERY = /3std3env(?:4args|7args_os)/

/** Throws if it is no ELF library. */
export function readMacroLibrary(library: Uint8Array): MacroLibrary {
  const sections = new Map(elfSections(library)?.map(({ name, bytes }) => [name, bytes]))
  const dynamic = symbolsIn(sections.get('.dynsym'), sections.get('.dynstr'))
  if (dynamic.length === 0) throw new Error('it has no dynamic symbols')
  const imports = dynamic.filter(({ name, isImport }) => isImport && !OBSERVABLE.test(name))
  const all = symbolsIn(sections.get('.symtab'), sections.get('.strtab'))
  const hasOwnSymbols = all.some(({ name }) => name.includes('10proc_macro'))
  return {
    trapped: imports.map(({ name }) => name).sort(),
    untrappable: imports.find(({ name, isData }) => isData && !ENVIRONMENT.test(name))?.name,
    sizeQueries: all.filter(({ name }) => SIZE_QUERIES.some((pattern) => pattern.test(name))),
    queriesDirectly: hasOwnSymbols
      ? all.some(({ name }) => DIRECT_QUERY.test(name))
      : (sections.get('.rodata')?.includes('rustix') ?? false),
    seesRealPaths: !hasOwnSymbols || all.some(({ name }) => REAL_PATH_QUERY.test(name)),
    readsArguments: !hasOwnSymbols || all.some(({ name }) => ARGUMENTS_QUERY.test(name)),
  }
}

interface ElfSymbol {
  readonly name: string
  readonly isImport: boolean
  readonly isData: boolean
  readonly start: number
  readonly end: number
}

/** The layout of `Elf64_Sym`. */
const SYMBOL = { bytes: 24, info: 4, section: 6, value: 8, size: 16 } as const
/** `STT_OBJECT`, `STT_COMMON` and `STT_TLS`. */
const DATA_TYPES: readonly number[] = [1, 5, 6]

function symbolsIn(table: Buffer | undefined, names: Buffer | undefined): readonly ElfSymbol[] {
  const symbols: ElfSymbol[] = []
  for (let at = SYMBOL.bytes; table && names && at < table.length; at += SYMBOL.bytes) {
    const [nameAt, start] = [table.readUInt32LE(at), table.readUInt32LE(at + SYMBOL.value)]
    symbols.push({
      name: names.toString('latin1', nameAt, names.indexOf(0, nameAt)),
      isImport: table.readUInt16LE(at + SYMBOL.section) === 0,
      isData: DATA_TYPES.includes(table.readUInt8(at + SYMBOL.info) & 0xf),
      start,
      end: start + table.readUInt32LE(at + SYMBOL.size),
    })
  }
  return symbols
}
