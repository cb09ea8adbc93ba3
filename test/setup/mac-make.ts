import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../scripts/packages/run.ts'

/** Neither Debian's current releases nor conda-forge have 3.81, the version that macOS ships. */
export const MAKE_SOURCE_VERSION = '4.3'

/**
 * Builds a GNU make that looks like 3.81 to the programs around it: its version, its options, and its jobserver flags
 * (`--jobserver-fds=3,4 -j`). The makefile language remains that of 4.3.
 */
export function buildAppleMake(source: string, output: string): void {
  const folder = `${output}-source`
  cpSync(join(source, 'src'), folder, { recursive: true })
  const main = join(folder, 'main.c')
  writeFileSync(main, CHANGES.reduce(replaced, readFileSync(main, 'latin1')), 'latin1')
  writeFileSync(join(folder, 'config.h'), CONFIG.map((line) => `#define ${line}\n`).join(''))
  run(['gcc', '-std=gnu99', '-w', '-I.', ...SOURCES.map((name) => `${name}.c`), '-o', output], folder)
  rmSync(folder, { recursive: true })
}

type Change = readonly [pattern: RegExp, replacement: string]

const CHANGES: readonly Change[] = [
  [/^ +\{ .*"(eval|output-sync|trace|jobserver-fds)" \},\n/gm, ''],
  [/"jobserver-auth" \}/, '"jobserver-fds" }'],
  // With a jobserver, 3.81 passes on `-j` without its number.
  [
    /else if \(cs->noarg_value != 0(?=\s+&& \(\*\(unsigned int)/,
    "else if (cs->c == 'j' && jobserver_auth || cs->noarg_value != 0",
  ],
  [/ else-if shortest-stem undefine oneshell nocomment"\s+" grouped-target extra-prereqs"/, ' else-if"'],
]

function replaced(text: string, [pattern, replacement]: Change): string {
  const changed = text.replace(pattern, replacement)
  if (changed === text) throw new Error(`make's main.c has nothing like ${pattern}`)
  return changed
}

const SOURCES =
  `ar arscan commands default dir expand file function guile hash implicit job load main misc output posixos read remake
  remote-stub rule signame strcache variable version vpath`.split(/\s+/)

/** What `configure` would find with glibc. Debian's source comes without that script. */
const CONFIG = [
  '_GNU_SOURCE 1',
  'VERSION "3.81"',
  'PACKAGE "make"',
  'MAKE_HOST "i386-apple-darwin11.3.0"',
  'LOCALEDIR "/usr/share/locale"',
  'LIBDIR "/usr/lib"',
  'INCLUDEDIR "/usr/include"',
  'SCCS_GET "get"',
  "PATH_SEPARATOR_CHAR ':'",
  'RETSIGTYPE void',
  'FILE_TIMESTAMP_HI_RES 0', // Apple's make compares whole seconds.
  ...['STDC_HEADERS', 'MAKE_JOBSERVER', 'MAKE_SYMLINKS', 'NO_OUTPUT_SYNC', 'TIME_WITH_SYS_TIME'].map(
    (name) => `${name} 1`,
  ),
  ...`ALLOCA_H DIRENT_H FCNTL_H INTTYPES_H LIMITS_H LOCALE_H STDINT_H STDLIB_H STRING_H STRINGS_H SYS_PARAM_H SYS_RESOURCE_H
    SYS_SELECT_H SYS_TIME_H SYS_WAIT_H UNISTD_H ATEXIT DUP DUP2 FDOPEN FORK GETCWD GETLOADAVG GETTIMEOFDAY ISATTY LSTAT MEMRCHR MKSTEMP
    PIPE PSELECT READLINK REALPATH SA_RESTART SETVBUF SIGACTION STRCASECMP STRDUP STRERROR STRNCASECMP STRNDUP STRSIGNAL TTYNAME UMASK
    WAITPID`
    .split(/\s+/)
    .map((name) => `HAVE_${name} 1`),
]
