import type { TOOLS } from '../../../src/tools/registry.ts'
import { BUSY_LOOP } from '../../lab/other-commands.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'

/** A small build whose result depends on `board/INPUT`. `board` is a link to `one`, and `two` has another version of the input. */
export interface Project {
  readonly name: string
  readonly input: string
  /** Writes the project. `$N` makes its results differ from those of other seeds. A file in `first` shadows the input. */
  readonly setup: string
  /** Writes its outputs to `out`. */
  readonly command: string
  /** Matches an argument of the call to disturb. */
  readonly call: RegExp
  readonly isDistributable: boolean
  /** Why this machine cannot build it. */
  readonly skip?: string | false
}

const HEADERS = `echo '#define VALUE 1' > one/value.h; echo '#define VALUE 2' > two/value.h`

function made(name: string, compiler: string, extension: string): Project {
  const setup = `${HEADERS}
    for each in a b; do printf '#include "value.h"\\nint %s(void) { return VALUE + %s; }\\n' $each $N > $each.${extension}; done
    printf 'all: out/a.o out/b.o\\nout/%%.o: %%.${extension}\\n\\t${compiler} -Ifirst -Iboard -c $< -o $@\\n' > Makefile`
  return { name, input: 'value.h', setup, command: 'make -s', call: /^a\./, isDistributable: true }
}

/** Its large input keeps the node busy for a moment after rustc has ended. */
function crate(name: string, root: string, body: string): Project {
  const setup = `echo 'pub const VALUE: u32 = 1;' > one/mod.rs; echo 'pub const VALUE: u32 = 2;' > two/mod.rs
    printf '[package]\\nname = "top"\\nversion = "0.1.0"\\nedition = "2021"\\n${root}\\nname = "top"\\npath = "top.rs"\\n' > Cargo.toml
    echo "mod board; ${body}" > top.rs
    head -c 4M /dev/zero > data; echo 'fn _size() -> usize { include_bytes!("data").len() }' >> top.rs`
  const command = 'cargo build -q --release --target-dir out'
  return { name, input: 'mod.rs', setup, command, call: /^top\.rs$/, isDistributable: root === '[lib]' }
}

/**
 * A generator, and a script that reads the input before, in and after a compile. Each run adds a line to `runs.txt`, and so does a
 * hit. `$N` is among their arguments, so what a node has learned about one version does not affect the next.
 */
export const COMMANDS: Project = {
  name: 'commands',
  input: 'value.h',
  setup: `${HEADERS}
    printf '#include "value.h"\nint a(void) { return VALUE + %s; }\n' $N > a.c
    begin='echo $0 >>out/runs.txt; ${BUSY_LOOP}; input=board/value.h; [ ! -f first/value.h ] || input=first/value.h'
    echo "$begin"'; cat $input >out/table.txt; cat a.c $input a.c >>out/table.txt; echo generated' > generate
    echo "$begin"'; cat $input >out/a.txt; gcc -Ifirst -Iboard -c a.c -o out/a.o; cat $input >>out/a.txt; echo wrapped >&2' > wrap
    printf 'all:\n\tsh -e generate %s\n\tsh -e wrap %s\n' $N $N > Makefile`,
  command: 'make -s',
  call: /^a\./,
  isDistributable: true,
}

/** A tool in the registry is disturbed like all others, and does not pass the type check until it has a project here. */
export const PROJECTS: Record<keyof typeof TOOLS, readonly [Project, ...Project[]]> = {
  cc: [
    made('c', 'gcc', 'c'),
    made('c++', 'clang++ -MD', 'cpp'),
    made('observed', 'gcc --signed-char', 'c'),
    {
      name: 'link',
      input: 'libvalue.so',
      setup: `echo 'int value;' | gcc -xc - -shared -nostdlib -Wl,-soname,libone.so -o one/libvalue.so
        sed s/libone/libtwo/ one/libvalue.so > two/libvalue.so
        echo "extern int value; int get(void) { return value + $N; }" | gcc -xc - -fPIC -flto -c -o get.o`,
      command: 'gcc -flto -shared -nostdlib get.o -Lfirst -Lboard -lvalue -o out/libget.so',
      call: /^-lvalue$/,
      isDistributable: false,
    },
  ],
  'clang-tidy': [
    {
      name: 'clang-tidy',
      input: 'value.h',
      setup: `${HEADERS}
        printf '#include "value.h"\\nint a%s(int x) {\\n#if VALUE == 2\\nif (x) return 1;\\n#endif\\nreturn x; }\\n' $N > a.c`,
      command: 'clang-tidy-19 --checks=-*,readability-braces-around-statements a.c -- -Ifirst -Iboard',
      call: /^a\.c$/,
      isDistributable: true,
    },
  ],
  rustc: [
    crate('rust-library', '[lib]', 'pub fn value() -> u32 { board::VALUE + $N }'),
    crate('rust-program', '[[bin]]', 'fn main() { std::process::exit((board::VALUE + $N) as i32) }'),
  ],
  nvcc: [
    {
      name: 'cuda',
      input: 'value.h',
      // Only the symbol table has nvcc's process ID.
      setup: `${HEADERS}
        printf '#include "value.h"\\n__global__ void a(int *x) { *x = VALUE + %s; }\\n' $N > a.cu
        printf 'all:\\n\\t${NVCC} -arch=sm_80 -MD -Ifirst -Iboard -c a.cu -o out/a.o\\n\\tstrip --strip-unneeded out/a.o\\n' > Makefile`,
      command: 'make -s',
      call: /^a\.cu$/,
      isDistributable: false,
      skip: cudaMissing(),
    },
  ],
}
