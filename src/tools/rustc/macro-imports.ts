import { elfSections } from '../../toolchain/formats/elf.ts'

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
  mkdir unlink rename`.replace(/\s+/g, '|')})$`,
)

/** The layout of `Elf64_Sym`. */
const SYMBOL = { bytes: 24, section: 6 } as const

/** The symbols through which a procedural macro could learn or do something unobserved. Throws if it is no ELF library. */
export function unobservableImports(library: Uint8Array): readonly string[] {
  const sections = elfSections(library)
  const [symbols, names] = ['.dynsym', '.dynstr'].map((wanted) => sections?.find(({ name }) => name === wanted)?.bytes)
  if (symbols === undefined || names === undefined) throw new Error('it has no dynamic symbols')
  const imports: string[] = []
  for (let at = SYMBOL.bytes; at < symbols.length; at += SYMBOL.bytes) {
    const start = symbols.readUInt32LE(at)
    if (symbols.readUInt16LE(at + SYMBOL.section) === 0)
      imports.push(names.toString('latin1', start, names.indexOf(0, start)))
  }
  return imports.filter((name) => !OBSERVABLE.test(name)).sort()
}
