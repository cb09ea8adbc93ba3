import { existsSync } from 'node:fs'
import { COPY_CLANG } from '../../lab/bare-clang.ts'
import { BUSY_LOOP } from '../../lab/other-commands.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { RUST_BIN } from '../../setup/rust-toolchain.ts'

/** A call whose result is cached. It runs in a directory with `FILES`, and writes into `out`. */
export interface Subject {
  readonly name: string
  /** Split at spaces, with `$PWD` replaced. */
  readonly command: string
  readonly env?: Readonly<Record<string, string>>
  /** A shell command that makes further inputs. */
  readonly prepare?: string
  /** A shell command that replaces outputs whose bytes may differ by something that must not. */
  readonly normalize?: string
  /** Such a call has no record. */
  readonly isServedByNode?: true
  /** It is a build with this many commands, and gets `--cache-commands`. */
  readonly commands?: number
  /** Why it cannot run here. */
  readonly skip?: string | false
}

export function hasCallRecord({ isServedByNode, commands }: Subject): boolean {
  return !isServedByNode && commands === undefined
}

const MAIN = '#include <stddef.h>\n#include <own.h>\nint main(void) { return OWN; }\n'

export const FILES: Readonly<Record<string, string>> = {
  'first/unused.h': '',
  'second/own.h': '#define OWN 1\n',
  'a.c': MAIN,
  'conftest.c': MAIN,
  'a.cc': `#include <cstddef>\n${MAIN}int *none = 0;\n`,
  'stamped.c': `${MAIN}#ifdef STAMPED\nchar built[] = __TIME__;\n#endif\n`,
  'all.h': '#include <stddef.h>\n#include <own.h>\nint all = OWN;\n',
  'sysroot/usr/include/c++/v1/cstddef': 'int release = 1;\n',
  '.clang-tidy': "Checks: '-*,clang-diagnostic-*,modernize-use-nullptr'\n",
  'a.cu': '#include <own.h>\n__global__ void kernel(int *to) { *to = OWN; }\n',
  'a.rs': 'pub mod own;\npub fn main() { println!("{}", own::OWN); }\n',
  'own.rs': 'pub const OWN: u32 = 1;\n',
  Makefile:
    'all:\n\t./generate.sh >out/table.h\n\t./wrap.sh gcc -Imissing -Ifirst -Isecond -include out/table.h -c a.c\n',
  'parts/1.txt': '#define ONE one\n',
  'linked.txt': '#define LINKED one\n',
  'wrap.conf': 'pic=-fPIC\n',
  'generate.sh': `#!/bin/sh
${BUSY_LOOP}
sed s/one/1/ parts/* link.txt
if [ -f local.txt ]; then cat local.txt; fi
if [ -e switch.txt ]; then echo '#define SWITCH'; fi
`,
  // Like libtool, it compiles twice and describes the objects.
  'wrap.sh': `#!/bin/sh -e
${BUSY_LOOP}
. ./wrap.conf
echo "wrap: $* $pic"
"$@" $pic -MD -MF out/a.tmp -o out/pic.o
"$@" -o out/a.o >/dev/null 2>&1
mv out/a.tmp out/a.d
echo 'objects="a.o pic.o"' >out/a.lo
`,
}

const INCLUDES = '-Imissing -Ifirst -Isecond'

export const SUBJECTS: readonly Subject[] = [
  ...subjectsOf('gcc', 'gcc', 'g++', 'gch'),
  ...subjectsOf('clang', 'clang-19', 'clang++-19', 'pch'),
  {
    name: 'clang-libcxx',
    prepare: COPY_CLANG,
    command: `$PWD/llvm/bin/clang -stdlib=libc++ --sysroot=$PWD/sysroot ${INCLUDES} -c a.cc -o out/a.o`,
  },
  { name: 'clang-tidy', command: `clang-tidy-19 a.cc --export-fixes=out/fixes -- ${INCLUDES}` },
  {
    name: 'clang-tidy-database',
    prepare: `echo '[{"directory": "'$PWD'", "file": "a.cc", "command": "/usr/bin/g++ ${INCLUDES} -c a.cc"}]' >compile_commands.json`,
    command: 'clang-tidy-19 a.cc --export-fixes=out/fixes',
  },
  ...['lib', 'bin'].map((type) => ({
    name: `rustc-${type}`,
    command: `${RUST_BIN}/rustc --crate-name a --edition=2021 a.rs --error-format=json --crate-type ${type} --emit=dep-info,link --out-dir $PWD/out`,
    env: { CARGO_CRATE_NAME: 'a' },
    skip: !existsSync(RUST_BIN) && 'needs Rust',
  })),
  {
    name: 'nvcc',
    command: `${NVCC} ${INCLUDES} -c a.cu -o out/a.o`,
    normalize: 'strip --strip-unneeded out/a.o',
    skip: cudaMissing(),
  },
  {
    name: 'commands',
    prepare: 'chmod +x *.sh; ln -s linked.txt link.txt; touch switch.txt',
    command: 'make -rs',
    commands: 2,
  },
]

function subjectsOf(family: string, c: string, cxx: string, suffix: string): readonly Subject[] {
  const cc = `${c} ${INCLUDES}`
  const subjects: readonly Subject[] = [
    { name: 'c', command: `${cc} -MD -c a.c -o out/a.o` },
    { name: 'cxx', command: `${cxx} ${INCLUDES} -g -c a.cc -o out/a.o` },
    { name: 'observed', command: `${cc} --signed-char -MD -c a.c -o out/a.o` },
    { name: 'text-key', command: `${cc} -c stamped.c -o out/a.o`, isServedByNode: true },
    { name: 'link', prepare: `${cc} -flto -c a.c`, command: `${c} -flto a.o -Lmissing -Lfirst -o out/a` },
    {
      name: 'make-pch',
      command: `${cc} -x c-header -c all.h -o out/all.h.${suffix}`,
      // It is compared by its effect: gcc's bytes differ each time, and clang's also name search directories that do not exist.
      normalize: `${cc} -include out/all.h -g -S a.c -o out/a.s; rm out/all.h.${suffix}`,
    },
    {
      name: 'use-pch',
      prepare: `${cc} -x c-header all.h -o all.h.${suffix}`,
      command: `${cc} ${suffix === 'gch' ? '-include all.h' : '-include-pch all.h.pch'} -c a.c -o out/a.o`,
    },
    { name: 'configure', command: `${cc} conftest.c -o out/conftest`, isServedByNode: true },
  ]
  return subjects.map((subject) => ({ ...subject, name: `${family}-${subject.name}` }))
}
