import { oracleTable } from './oracle-table.ts'

/** What a call is for, its language, its sources and its output. */
export const CALL_ROWS = oracleTable(`
  a compile                              | gcc clang g++ | -c main.c | tree
  a compile of C++                       | g++ clang++ gcc clang | -c plain.cpp | tree
  with templates                         | g++ clang++ | -O2 -std=c++17 -Wall -Wextra -c templates.cpp -o out/t.o | tree
  of today's C++                         | g++ | -std=c++20 -O1 -fno-exceptions -fno-rtti -c modern.cpp | tree
  optimized for speed                    | gcc clang | -O3 -funroll-loops -fomit-frame-pointer -march=x86-64-v2 -c loops.c | tree
  optimized for size                     | gcc clang | -Os -fPIC -fno-common -c main.c -oout/main.o | tree
  optimized beyond the standard          | gcc clang | -Ofast -ffast-math -fno-math-errno -c loops.c | tree
  of an old standard                     | gcc clang | -ansi -c ansi.c | tree
  of a standard, with threads            | gcc clang | -std=gnu11 -pthread -D_REENTRANT -c main.c | tree
  fortified                              | gcc clang | -O2 -Wp,-D_FORTIFY_SOURCE=2 -fstack-protector-strong -fcf-protection -c main.c | tree
  with sanitizers                        | gcc | -fsanitize=address,undefined -c main.c | tree
  with sanitizers                        | clang | -fsanitize=address,undefined -c main.c | tree | extra-input
  with threads by pragma                 | gcc | -fopenmp -O2 -c main.c | tree
  for 32 bits                            | gcc clang | -m32 -O2 -c bare.c | tree
  for another machine                    | clang | --target=aarch64-linux-gnu -c bare.c | tree
  of the kernel's kind                   | gcc clang | -nostdinc -ffreestanding -undef -mcmodel=kernel -fno-pie -mno-red-zone -c bare.c | tree
  of sections for each                   | gcc clang | -Wa,--noexecstack -ffunction-sections -fdata-sections -c main.c | tree
  through pipes                          | gcc clang | -pipe -O2 -c main.c | tree
  defining much                          | gcc clang | -DNAME="a\\ \\\\"quoted\\\\"\\ name" -UOTHER -c defines.c | tree
  defining by apart words                | gcc clang | -D NAME=1 -U OTHER -I include -isystem sys -c include.c | tree
  one stop after the other               | gcc clang | -c -S bare.c | tree
  assembly                               | gcc clang | -O2 -S main.c | tree
  assembly under its own name            | gcc clang | -O2 -S main.c -o out/main.asm | tree
  assembly with its options in comments  | gcc | -S -fverbose-asm bare.c | tree | recorded-command-line
  assembly of Intel's                    | gcc clang | -S -masm=intel bare.c | tree
  a compile and link                     | gcc clang | main.c -o out/program | tree
  two sources to two objects             | gcc clang | -O2 bare.c second.c -c | tree
  three sources, their headers told    | gcc clang | -MD -c main.c bare.c second.c | tree
  two sources of one name              | gcc clang | -c bare.c sub/../bare.c | several-sources
  two sources linked                     | gcc clang | main.c second.c -o out/program | tree
  two C++ sources linked                 | g++ | -g -O2 one.cc two.cc -o out/program | tree | | before: echo 'int two(); int main() { return two(); }' >one.cc; echo 'int two() { return 0; }' >two.cc
  two C++ sources linked                 | clang++ | -O2 one.cc two.cc -o out/program | tree | | before: echo 'int two(); int main() { return two(); }' >one.cc; echo 'int two() { return 0; }' >two.cc
  a script that selects objects by suffix | gcc | one.c two.c -T names.ld -o out/program | several-sources | | before: echo 'int two(void); int main(void) { return two(); }' >one.c; echo 'int two(void) { return 0; }' >two.c; echo 'SECTIONS { .mine : { *.o(.text) } } INSERT AFTER .text;' >names.ld
  a script that selects an object by name | clang | main.c -Wl,-T,names.ld -o out/program | not-a-compile | | before: echo 'SECTIONS { .mine : { *main-*(.text) } } INSERT AFTER .text;' >names.ld
  two sources whose link fails           | gcc | bare.c second.c -o out/program | tree
  linked with an option of the assembler | clang | -Werror -Wa,--noexecstack main.c -o out/program | not-a-compile
  a compile and link, -lm                | gcc | -O2 main.c -lm | tree
  a compile and link with an object      | gcc clang | main.c second.o -o out/program | tree | | before: gcc -c second.c
  a compile with a name for a library    | gcc<16 | -herror_on_warning -c main.c | tree
  a link with a name for a library       | gcc | -h lib.so.1 main.c -o out/program | tree
  a compile and static link              | clang | -static main.c -o out/program | not-a-compile
  a compile and link in C++              | g++ clang++ | -O1 classes.cpp -o out/program | tree
  a shared library                       | gcc clang | -shared -fPIC bare.c -o out/lib.so | tree
  a link                                 | gcc | main.o -o out/program | not-a-compile | | before: gcc -c main.c
  a link that fails                      | gcc clang | bare.c -o out/program | tree
  preprocessing                          | gcc clang | -E main.c | preprocess-only
  preprocessing into a file              | gcc clang | -E main.c -o out/main.i | preprocess-only
  listing dependencies                   | gcc clang | -M include.c -I include -I sys -DNAME=1 | preprocess-only
  listing dependencies yet to be made    | gcc clang | -MM -MG headless.c | preprocess-only
  dependencies of several sources        | gcc clang | -MM bare.c main.c second.c | preprocess-only
  dependencies, some yet to be made      | gcc clang | -MM -Wall bare.c headless.c main.c second.c | preprocess-only
  dependencies, a source not there       | gcc clang | -M bare.c absent.c main.c | preprocess-only
  checking syntax                        | gcc clang | -fsyntax-only warned.c -Wall | preprocess-only
  a list of headers                      | gcc clang | -H -c include.c -I include -I sys -DNAME=1 | tree | preprocess-only
  text without line markers              | gcc clang | -P -c main.c | preprocess-only
  the version                            | gcc clang | --version | not-a-compile
  the target                             | gcc clang | -dumpmachine | not-a-compile
  where a file is                        | gcc clang | -print-file-name=libc.a | not-a-compile
  what would be run                      | clang | -### -c bare.c | not-a-compile
  nothing at all                         | gcc clang |  | no-source
  options alone                          | gcc clang | -O2 -c | no-source
  an unknown option                      | gcc clang | --frobnicate -c main.c | unknown-option
  an option without its value            | gcc clang | -c main.c -o | unknown-option
  stdin                                  | gcc clang | -x c -c - -o out/in.o | stdin-source
  stdin by its path                      | gcc clang | -x c -c /dev/stdin -o out/in.o | stdin-source
  nothing to compile                     | gcc clang | -x c -c /dev/null -o out/none.o | configure-test
  no such source                         | gcc clang | -c absent.c | preprocess-failed
  a folder for a source                  | gcc | -x c -c include -o out/x.o | stdin-source
  a source without a name we know        | gcc clang | -x c -c odd.name | tree
  a source that only the linker knows    | gcc clang | -c odd.name | unknown-language
  the language apart and glued           | gcc clang | -xc++ -c main.c -o out/main.o | tree
  the language taken back                | gcc clang | -x c++ -x none -c main.c | tree
  the language behind all                | gcc clang | -c main.c -x c++ | unknown-option
  a language we leave alone              | gcc | -x objective-c -c main.c | unknown-language
  a language nobody knows                | gcc clang | -x klingon -c main.c | unknown-language
  C by the C++ driver, which clang minds | clang++ | -c main.c | tree | unknown-language
  preprocessed text                      | gcc clang | -c ready.i | tree
  preprocessed C++                       | g++ clang++ gcc | -c ready.ii | tree
  preprocessed text that g++ minds       | g++ clang++ | -c ready.i | unknown-language
  preprocessed text with a system header | gcc clang | -Wall -c system.i | tree
  preprocessed by an option, as by xmake | gcc g++ | -c -O2 -fpreprocessed -o out/r.o ready.c | tree | | before: $(command -v gcc) -E bare.c -o ready.c
  the same with debug information        | gcc | -g -fpreprocessed -c ready.c | tree | | before: $(command -v gcc) -g -E main.c -o ready.c
  the same with a warning                | gcc | -Wall -fpreprocessed -c ready.c | tree | remote-printed | before: $(command -v gcc) -E warned.c -o ready.c
  the same with a dependency file        | gcc | -MD -fpreprocessed -c ready.c | tree | text-unfit | before: $(command -v gcc) -E main.c -o ready.c
  the same with a forced include         | gcc | -include stdio.h -DNAME -fpreprocessed -c ready.c | tree | text-unfit | before: $(command -v gcc) -E bare.c -o ready.c
  the same with a link                   | gcc | -g -fpreprocessed ready.c -o out/ready | tree | | before: $(command -v gcc) -E main.c -o ready.c
  the same with the option taken back    | gcc | -fpreprocessed -fno-preprocessed -c main.c | tree
  preprocessed by name                   | gcc clang | -x cpp-output -c ready.i -o out/r.o | tree
  assembly sources                       | gcc clang | -c small.s -o out/s.o | tree | assembler-source
  assembly sources to preprocess         | gcc clang | -c bytes.S | tree | assembler-source
  assembly sources to preprocess, traced | gcc clang | -g -MD -c bytes.S -o out/b.o | tree | assembler-source
  assembly that includes                 | gcc clang | -c plain.s | tree | assembler-source
  assembly that includes from elsewhere  | gcc clang | -Wa,-Isub -c searched.s | extra-input
  C++ by other names, .cc                | gcc clang | -c name.cc | tree
  C++ by other names, .cxx               | gcc clang | -c name.cxx | tree
  C++ by other names, .c++               | gcc clang | -c name.c++ | tree
  C++ by other names, .CPP               | gcc clang | -c name.CPP | tree
  C++ by other names, .C                 | gcc clang | -c upper.C | tree
  a header                               | gcc | -c include/local.h -o out/local.gch | precompiled-header | | varying
  two outputs                            | gcc clang | -c main.c -o out/a.o -o out/b.o | unknown-option
  an output that is a device             | gcc clang | -c main.c -o /dev/null | output-not-a-file
  an output that is a folder             | gcc clang | -c main.c -o out | output-not-a-file
  an output in a folder that is not there | gcc clang | -c main.c -o absent/main.o | write-failed
  an output over the source              | gcc clang | -c main.c -o main.c | output-not-a-file
  an output through a link               | gcc clang | -c main.c -o out/link.o | output-not-a-file
  an output over a read-only file        | gcc clang | -c bare.c -o out/old.o | ${process.getuid?.() === 0 ? 'tree' : 'write-failed'} | | before: echo old >out/old.o; chmod 400 out/old.o
  an output over an executable file      | gcc clang | -c bare.c -o out/old.o | tree | | before: echo old >out/old.o; chmod 711 out/old.o
  under a strict umask                   | gcc clang | -c bare.c -o out/mine.o | tree | | umask=077
  under a loose umask                    | gcc clang | -c bare.c -MD -o out/ours.o | tree | | umask=000
  in a folder below                      | gcc clang | -c ../main.c -o ../out/main.o | tree | | in=sub
  from a folder below                    | gcc clang | -c deep.c | tree | | in=sub
  through a link to a folder             | gcc clang | -Ilinked-folder -I sys -DNAME=1 -c include.c | tree
  a response file                        | gcc clang | @flags.rsp -c main.c | tree
  a response file in another             | gcc clang | @nested.rsp -c main.c | tree
  a response file that says all          | gcc clang | @source.rsp | tree
  a response file that is not there      | gcc clang | @absent.rsp -c main.c | response-file
  behind --                              | clang | -c -o out/m.o -- main.c | tree
  behind --, which gcc does not know     | gcc | -c -- main.c | unknown-option
  a test of a configure script           | gcc clang | -c conftest.c | configure-test
  a plugin                               | gcc clang | -fplugin=absent.so -c main.c | plugin
  with words for clang's own ears        | clang | -Xclang -disable-llvm-passes -c main.c | unknown-option
  with OpenMP as CMake has it on a Mac   | clang | -Xclang -fopenmp -O2 -c omp.c | tree | | before: printf '#ifdef _OPENMP\\nvoid f(void) {\\n#pragma omp barrier\\n}\\n#endif\\n' >omp.c
  with OpenMP as Homebrew has it         | clang | -Xpreprocessor -fopenmp -O2 -c omp.c | tree | | before: printf '#ifdef _OPENMP\\nvoid f(void) {\\n#pragma omp barrier\\n}\\n#endif\\n' >omp.c
  with words for LLVM's ears             | clang | -mllvm -inline-threshold=9 -O2 -c main.c | tree | unknown-option
  with more words for LLVM's ears        | clang | -fsanitize=address -mllvm -asan-stack=0 -mllvm --asan-globals=false -g -MD -c main.c | tree | unknown-option
  with words for LLVM's ears, and a link | clang | -mllvm -inline-threshold=9 bare.c -shared -o out/bare.so | not-a-compile
  with words for LLVM's ears, unknown    | clang | -mllvm -stats -c main.c | unknown-option
  with harmless words for clang's ears   | clang | -Xclang -disable-O0-optnone -Xclang -fuse-ctor-homing -c main.c | tree | unknown-option
  the NDK's debug options                | clang | -g -fno-limit-debug-info -fno-addrsig -c main.c | tree | text but debug info
  Chromium's directory for crashes       | clang | -fcrash-diagnostics-dir=out/crashes -c main.c | tree | extra-output
  Emscripten's headers below the sysroot | clang | --sysroot=sdk -mllvm -disable-lsr -Xclang -iwithsysroot/compat -isystem sdk/first -include e.h -MD -c bare.c | tree | unknown-option | before: mkdir -p sdk/compat sdk/first sdk/usr/include; for d in compat first; do echo '#include_next <e.h>' >sdk/$d/e.h; done; echo 'int e;' >sdk/usr/include/e.h
  specs                                  | gcc | -specs=absent.specs -c main.c | host-specific
  specs, which clang ignores             | clang | -specs=absent.specs -c main.c | tree | host-specific
  CMake's release options for MSVC       | clang | --target=x86_64-pc-windows-msvc -mno-incremental-linker-compatible -O3 -Xclang -flto-visibility-public-std -D_MT -Xclang --dependent-lib=libcmt -c bare.c -o bare.obj | tree
  CMake's debug options for MSVC         | clang | --target=x86_64-pc-windows-msvc -mno-incremental-linker-compatible -g -Xclang -gcodeview -Xclang -flto-visibility-public-std -c bare.c -o bare.obj | tree | recorded-command-line
  WebKit's shorter debug information     | clang | -g -mllvm -dwarf-linkage-names=Abstract -c main.c | tree | unknown-option
  specs of the link                      | gcc | -specs=link.specs -g -O2 -c main.c | tree | | before: printf '*link:\\n+ -lm\\n\\n' >link.specs
  specs with headers of their own        | gcc | -g --specs=small.specs -O2 -c main.c | tree | | before: printf '*cpp_unique_options:\\n+ -isystem sys -DSMALL\\n\\n' >small.specs
  specs that come before all options     | gcc | -specs=first.specs -g -fPIC -O2 -c main.c | tree | host-specific | before: printf '*cc1:\\n+ -fno-inline\\n\\n' >first.specs
  specs that have a say in the compile   | gcc | -specs=slow.specs -O2 -c main.c | tree | | before: printf '*cc1_options:\\n+ -fno-inline\\n\\n' >slow.specs
  a wrapper                              | gcc | -wrapper env -c main.c | host-specific
  programs elsewhere                     | gcc clang | -B. -c main.c | host-specific
  the usual programs by their directory  | gcc clang | -B/usr/bin -c main.c | tree
  two architectures                      | clang | -arch arm64 -arch x86_64 -c main.c | several-architectures
`)
