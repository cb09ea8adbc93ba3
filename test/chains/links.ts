/** A program that starts the command which follows its own words. */
export interface Link {
  /** `@` stands for the container's shared directory: see shared-files.ts. */
  readonly words: readonly string[]
  /** Links that share a group do not work together even without hgbuild, so a chain has at most one of them. */
  readonly groups?: readonly ('tracer' | 'preload' | 'user' | 'root' | 'record' | 'setuid')[]
  /** The places where it may stand, if not all. */
  readonly places?: readonly Place[]
  /** The places where it may rightly keep compiles from the mesh and the cache. */
  readonly stopsHelp?: readonly Place[]
  /** The preload library follows it, as it does shells. Other programs are led to us only by PATH. */
  readonly isFollowed?: true
  /** It puts other compilers before our wrappers in PATH, or clears the environment that these need. */
  readonly hidesWrappers?: true
  /** Its relative frequency; 1 by default. */
  readonly weight?: number
  /** What follows runs in the root with the older glibc. */
  readonly entersOldRoot?: true
  readonly runsInOldRoot?: true
}

/** What a link stands before. */
export type Place = 'hgbuild' | 'make' | 'compiler'

const EVERYWHERE: readonly Place[] = ['hgbuild', 'make', 'compiler']
const BELOW_HGBUILD: readonly Place[] = ['make', 'compiler']

/** A tracer that follows no children matters only if it starts one of our programs. */
const OF_ONE_PROCESS: readonly Place[] = ['hgbuild', 'compiler']

/** chroot changes the working directory. */
const IN_PROJECT = ['/bin/sh', '-c', 'cd @/build/project && exec "$@"', 'sh']
const BACK_FROM_MUSL = ['@/bin/start-musl', 'execvp', '/bin/chroot', '/host', ...IN_PROJECT]

const STRACE = ['strace', '-qq', '-s', '200', '-e', 'trace=%file', '-e', 'signal=none', '-A', '-o', '@/records/strace']
const VALGRIND = ['valgrind', '-q', '--tool=none', '--vgdb=no']
/** Under valgrind, these take seconds. */
const LARGE_PROGRAMS = '*/cc1*,*/as,*/collect2,*/ld,*clang*,*/node'

/** The programs of which chains are made, by name. */
export const LINKS: Readonly<Record<string, Link>> = {
  'env-i': {
    words: ['env', '-i', 'PATH=/usr/sbin:/usr/bin:/bin'],
    isFollowed: true,
    hidesWrappers: true,
    runsInOldRoot: true,
  },
  'env-i-with-path': { ...script('exec env -i PATH="$PATH" "$@"'), hidesWrappers: true, runsInOldRoot: true },
  sudo: { words: ['@/tools/sudo/root/usr/bin/sudo'], groups: ['user', 'setuid'], stopsHelp: BELOW_HGBUILD },
  'sudo-E': { words: ['@/tools/sudo/root/usr/bin/sudo', '-E'], groups: ['user', 'setuid'], stopsHelp: BELOW_HGBUILD },
  setpriv: { words: ['/usr/bin/setpriv', '--no-new-privs', '--bounding-set=-sys_ptrace'] },
  'setpriv-nobody': {
    words: ['/usr/bin/setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'],
    groups: ['user', 'root', 'record'],
    // Before hgbuild, each chain would start another node.
    places: BELOW_HGBUILD,
    stopsHelp: BELOW_HGBUILD,
  },
  fakeroot: { words: ['fakeroot'], groups: ['preload', 'user'], weight: 2 },

  bwrap: { words: ['bwrap', '--dev-bind', '/', '/', '--unshare-pid', '--proc', '/proc'], groups: ['root'] },
  'bwrap-other-headers': {
    words: ['bwrap', '--dev-bind', '/', '/', '--bind', '@/build/sdk-next', '@/build/sdk'],
    groups: ['root'],
    stopsHelp: EVERYWHERE,
  },
  'bwrap-old-glibc': oldRoot('bwrap', '--dev-bind', '@/../old-glibc', '/'),
  'chroot-old-glibc': oldRoot('/usr/sbin/chroot', '@/../old-glibc', ...IN_PROJECT),
  'bwrap-musl': throughMusl('bwrap', '--dev-bind', '@/../musl', '/'),
  'chroot-musl': throughMusl('/usr/sbin/chroot', '@/../musl'),

  proot: { ...tracer('proot'), groups: ['tracer', 'root'] },
  'proot-other-headers': { ...tracer('proot', '-b', '@/build/sdk-next:@/build/sdk'), groups: ['tracer', 'root'] },
  strace: { ...tracer(...STRACE), groups: ['tracer', 'record'], stopsHelp: OF_ONE_PROCESS },
  'strace-f': { ...tracer(...STRACE, '-f', '--seccomp-bpf'), groups: ['tracer', 'record'] },
  gdb: {
    // gdb cannot start a script.
    ...tracer('gdb', '-nx', '-readnever', '-batch-silent', '-return-child-result', '-ex', 'run', '--args', 'env'),
    stopsHelp: OF_ONE_PROCESS,
  },
  // The program that it starts has valgrind's libraries in LD_PRELOAD.
  valgrind: { words: VALGRIND, groups: ['tracer', 'setuid'], stopsHelp: ['compiler'] },
  'valgrind-children': {
    words: [...VALGRIND, '--trace-children=yes', `--trace-children-skip=${LARGE_PROGRAMS}`],
    groups: ['tracer', 'preload', 'setuid'],
    stopsHelp: EVERYWHERE,
    weight: 0.5,
  },
  bear: {
    words: ['bear', '--append', '--output', '@/records/bear', '--'],
    groups: ['preload', 'record'],
    stopsHelp: EVERYWHERE,
  },

  'ccache-in-path': { ...firstInPath('/usr/lib/ccache'), groups: ['record'] },
  shims: { ...firstInPath('@/shims'), weight: 2, runsInOldRoot: true },
  spack: { ...firstInPath('@/spack'), weight: 2, stopsHelp: EVERYWHERE, runsInOldRoot: true },
  'system-first-in-path': { ...firstInPath('/usr/bin'), runsInOldRoot: true },

  bash: { words: ['bash', '-c', '"$@"; exit', 'bash'], isFollowed: true },
  busybox: { words: ['busybox', 'sh', '-c', '"$@"; exit', 'sh'], runsInOldRoot: true },
  go: { words: ['@/bin/start-go'], weight: 2, runsInOldRoot: true },
  'small-thread': { words: ['@/bin/start-dynamic', 'thread', '@/sdk/sh', '-c', 'exec "$@"', 'sh'] },
  ...starters('dynamic', {}),
  ...starters('static', { runsInOldRoot: true }),
  // These cannot run with the library that fakeroot or Bear preloads.
  ...starters('i386', { groups: ['preload'] }),
  ...starters('musl', { groups: ['preload'] }),
  ...starters('asan', { groups: ['preload'] }),
}

/** The commands for C and C++ at the end of a chain. */
export interface Compiler {
  readonly c: string
  readonly cxx: string
  readonly isClang?: true
  /** Only the preload library sees a compiler that is started by path. */
  readonly isByPath?: true
  /** It is a program that the preload library does not follow. */
  readonly isWrapper?: true
  readonly stopsHelp?: true
  readonly runsInOldRoot?: true
}

export const COMPILERS: Readonly<Record<string, Compiler>> = {
  gcc: { c: 'gcc', cxx: 'g++', runsInOldRoot: true },
  'gcc-by-path': { c: '/usr/bin/gcc', cxx: '/usr/bin/g++', isByPath: true, runsInOldRoot: true },
  clang: { c: 'clang', cxx: 'clang++', isClang: true },
  ccache: { c: 'ccache gcc', cxx: 'ccache g++', isWrapper: true },
  mpicc: openMpi(''),
  'mpicc-with-shims': openMpi('@/shims/'),
  'mpicc-with-spack': { ...openMpi('@/spack/'), isByPath: true },
  'clang-with-own-argv0': clangWrapper('@/bin/compile-for-board'),
  'clang-with-cc-as-argv0': clangWrapper('@/bin/pose-as-compiler'),
}

function script(text: string): Link {
  return { words: ['/bin/sh', '-c', text, 'sh'], isFollowed: true }
}

function firstInPath(directory: string): Link {
  return { ...script(`PATH=${directory}:$PATH exec "$@"`), hidesWrappers: true }
}

/** A compiler that gets a foreign argv[0] runs untouched. */
function clangWrapper(path: string): Compiler {
  return { c: path, cxx: path, isClang: true, stopsHelp: true }
}

function tracer(...words: readonly string[]): Link {
  return { words, groups: ['tracer'], stopsHelp: EVERYWHERE }
}

/** That root has no Node, and its own /usr. */
function oldRoot(...words: readonly string[]): Link {
  return { words, groups: ['root', 'preload'], places: BELOW_HGBUILD, stopsHelp: BELOW_HGBUILD, entersOldRoot: true }
}

/** Below hgbuild it has the preload library, which passes nothing of ours on to another root. */
function throughMusl(...words: readonly string[]): Link {
  return { words: [...words, ...BACK_FROM_MUSL], groups: ['root', 'preload'], stopsHelp: BELOW_HGBUILD }
}

/** One build of programs/start.c, with each of its ways to start a program. */
function starters(build: string, traits: Omit<Link, 'words'>): Readonly<Record<string, Link>> {
  const ways = ['execvp', 'execv', 'spawn', 'vfork', 'fork']
  const weight = 2 / ways.length
  return Object.fromEntries(
    ways.map((way) => [`${build}-${way}`, { ...traits, weight, words: [`@/bin/start-${build}`, way] }]),
  )
}

function openMpi(compilers: string): Compiler {
  const prefix = '@/tools/openmpi'
  // Its own options name the directory in which it was installed.
  const options = `OPAL_PREFIX=${prefix} OMPI_CFLAGS=-pthread OMPI_CXXFLAGS=-pthread OMPI_LDFLAGS=-L${prefix}/lib OMPI_LIBS=-lm`
  const env = `env ${options} OMPI_CC=${compilers}gcc OMPI_CXX=${compilers}g++`
  return { c: `${env} ${prefix}/bin/mpicc`, cxx: `${env} ${prefix}/bin/mpicxx`, isWrapper: true }
}
