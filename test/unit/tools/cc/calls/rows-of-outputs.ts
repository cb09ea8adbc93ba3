import { commandTable } from './command-table.ts'

/** Further outputs, further inputs, and what is more than one compile. */
export const OUTPUT_ROWS = commandTable(`
  coverage                                   | gcc clang | --coverage -c a.c | tree profile a.o extra=a.gcno
  coverage, in parts                         | gcc clang | -fprofile-arcs -ftest-coverage -c a.c | tree profile a.o extra=a.gcno
  coverage of conditions                     | gcc | -fcondition-coverage -c a.c | tree profile a.o extra=a.gcno
  coverage, clang's way                      | clang | -fprofile-instr-generate -fcoverage-mapping -c a.c | tree profile a.o
  writing a profile                          | gcc clang | -fprofile-generate -c a.c | tree profile a.o
  writing a profile into a folder            | gcc clang | -fprofile-generate=dir -c a.c | tree profile a.o
  reading a profile                          | gcc | -fprofile-use=a.gcda -c a.c | tree profile a.o in=a.gcda,fbdata.afdo,a.gcda/a.gcda,a.gcda/#w#a.gcda
  reading a profile                          | clang | -fprofile-use=a.gcda -c a.c | tree profile a.o in=default.profdata,a.gcda,a.gcda/default.profdata
  reading a profile, clang's way             | clang | -fprofile-instr-use=x.profdata -c a.c | tree extra-input a.o in=x.profdata
  reading samples                            | gcc | -fauto-profile=x.afdo -c a.c | tree profile a.o in=x.afdo,fbdata.afdo,a.gcda
  reading samples                            | clang | -fauto-profile=x.afdo -c a.c | tree profile a.o in=default.profdata,x.afdo,x.afdo/default.profdata
  reading samples, clang's way               | clang | -fprofile-sample-use=x -c a.c | tree extra-input a.o in=x
  reading branches                           | gcc | -fbranch-probabilities -c a.c | tree profile a.o in=fbdata.afdo,a.gcda
  reading from the folder of profiles        | gcc | -fprofile-dir=d -fprofile-use -c a.c -o x/a.o | tree profile x/a.o in=fbdata.afdo,x/a.gcda,d/x/a.gcda,d/#w#x#a.gcda
  reading branches from there                | gcc | -fbranch-probabilities -fprofile-dir=/d/%p -c a.c | tree profile a.o in=fbdata.afdo,a.gcda,/d/%p/a.gcda,/d/%p/#w#a.gcda
  reading from where profiles are written    | gcc | -fprofile-use -fprofile-generate=d -c a.c -o ../a.o | tree profile ../a.o in=fbdata.afdo,../a.gcda,d/../a.gcda,d/#w#^#a.gcda
  a folder of profiles that clang ignores    | clang | -fprofile-dir=d -fprofile-use -c a.c | tree profile a.o in=default.profdata
  a profile option yet to be invented        | gcc clang | -fprofile-new=x -c a.c | heavy profile
  atomic counters without a profile          | gcc clang | -fprofile-update=atomic -c a.c | remote a.o
  temporary files kept                       | gcc clang | -save-temps -c a.c | heavy extra-output
  temporary files kept beside the output     | gcc clang | -save-temps=obj -c a.c -o x/a.o | heavy extra-output
  temporary files kept, the long way         | gcc clang | --save-temps=cwd -c a.c | heavy extra-output
  dumps                                      | gcc | -fdump-tree-all -c a.c | heavy extra-output
  dumps by letters                           | gcc | -dr -c a.c | heavy extra-output
  all dumps                                  | gcc | -da -c a.c | heavy extra-output
  what was optimized                         | gcc | -fopt-info-vec=a.txt -c a.c | heavy extra-output
  what was optimized, on stderr              | gcc | -fopt-info -c a.c | tree extra-output a.o
  stack usage                                | gcc clang | -fstack-usage -c a.c -o x/a.o | remote x/a.o extra=x/a.su
  call graphs                                | gcc | -fcallgraph-info -c a.c | remote a.o extra=a.ci
  diagnostics in a file                      | clang | --serialize-diagnostics a.dia -c a.c | tree extra-output a.o extra=a.dia
  a trace of time                            | clang | -ftime-trace -c a.c -o o/a.c.o | tree extra-output o/a.c.o extra=o/a.c.json
  a trace of time                            | gcc | -ftime-trace -c a.c | heavy extra-output
  a trace of time in a file                  | clang | -ftime-trace=t -ftime-trace-granularity=9 -c a.c | tree extra-output a.o extra=t
  a trace of time in a directory             | clang | -ftime-trace=t/ -c a.c -o o/b.o | tree extra-output o/b.o extra=t/b.json
  a trace of time in a directory, without -o | clang | -ftime-trace=t/ -c s/a.c | tree extra-output a.o extra=t/a.json
  a trace of time in a directory, no slash   | clang | -ftime-trace=t -c a.c | heavy output-not-a-file | /w/t/
  a trace of time in two places              | clang | -ftime-trace=t -ftime-trace -c a.c | heavy extra-output
  a trace of time in no place                | clang | -ftime-trace= -c a.c | heavy extra-output
  a trace of time, linked                    | clang | -ftime-trace a.c | heavy extra-output
  a report of time                           | gcc clang | -ftime-report -c a.c | heavy extra-output
  a report of memory                         | gcc | -fmem-report -c a.c | heavy extra-output
  prototypes in a file                       | gcc | -aux-info a.X -c a.c | tree extra-output a.o extra=a.X
  analysis                                   | clang | --analyze a.c | heavy extra-output
  an index                                   | clang | -index-store-path idx -c a.c | heavy extra-output
  a record of optimizations                  | gcc | -fsave-optimization-record -c a.c | heavy extra-output
  a record of optimizations                  | clang | -fsave-optimization-record -c a.c | tree extra-output a.o extra=a.opt.yaml
  a record of optimizations, by its name     | clang | -foptimization-record-file=x -c a.c | tree extra-output a.o extra=x
  LLVM's own code                            | clang | -emit-llvm -c a.c | heavy extra-output
  optimizing at link time                    | gcc clang | -flto -O2 -c a.c | remote a.o
  optimizing at link time, in parallel       | gcc | -flto=auto -c a.c | remote a.o
  optimizing at link time, thinly            | clang | -flto=thin -c a.c | remote a.o
  the whole program                          | gcc | -fwhole-program -c a.c | remote a.o
  ThinLTO's index                            | clang | -fthinlto-index=x.bc -c a.c | heavy extra-input
  lists for sanitizers                       | clang | -fsanitize=address -fsanitize-ignorelist=x.txt -c a.c | tree extra-input a.o in=x.txt
  a seed in a file                           | clang | -frandomize-layout-seed-file=seed -c a.c | tree extra-input a.o in=seed
  making a precompiled header                | gcc clang | -c x.h -o x.h.gch | heavy precompiled-header
  a forced header                            | gcc clang | -include x.h -c a.c | remote a.o
  a forced header, precompiled by gcc        | gcc clang | -include x.h -c a.c | tree precompiled-header a.o | /w/x.h.gch=P
  a forced header, precompiled by clang      | gcc clang | -include sub/x.h -c a.c | tree precompiled-header a.o | /w/sub/x.h.pch=P
  a forced header, precompiled in variants   | gcc clang | -include /w/x.h -c a.c | tree precompiled-header a.o | /w/x.h.gch/
  a precompiled header by its name           | clang | -include-pch x.pch -c a.c | tree precompiled-header a.o in=x.pch
  precompiled headers in dependency files    | gcc | -fpch-deps -c a.c | heavy precompiled-header
  precompiled headers to be warned about     | gcc clang | -Winvalid-pch -c a.c | tree precompiled-header a.o
  modules                                    | clang | -fmodules -c a.c | heavy modules
  modules, gcc's way                         | g++ | -fmodules-ts -c a.cpp | heavy modules
  a module file                              | clang | -fmodule-file=x.pcm -c a.cpp | heavy modules
  a named module file                        | clang | -fmodule-file=x=x.pcm -c a.cpp | tree modules a.o language=c++
  a module output of no interface            | clang | -fmodule-output=x.pcm -c a.cpp | heavy modules
  a module output with another suffix        | clang | -fmodule-output=x.o -c a.cppm | heavy modules
  two module outputs                         | clang | -fmodule-output -fmodule-output=x.pcm -c a.cppm | heavy modules
  a module output beside a precompiled one   | clang | --precompile -fmodule-output=x.pcm a.cppm -o y.pcm | heavy modules
  a module file in a link                    | clang | -fmodule-file=x=x.pcm a.cpp | heavy modules
  a module map                               | clang | -fmodule-map-file=x -c a.c | heavy modules
  prebuilt modules                           | clang | -fprebuilt-module-path=x -c a.cpp | heavy modules
  no modules                                 | clang | -fno-modules -c a.c | remote a.o
  words for clang's own ears                 | clang | -Xclang -fno-pch-timestamp -c a.c | tree precompiled-header a.o
  a processor's part for clang's own ears    | clang | -Xclang -target-feature -Xclang -egpr -c a.c | tree host-specific a.o
  a processor's part that is none            | clang | -Xclang -target-feature -Xclang x.so -c a.c | heavy unknown-option
  words for clang's own ears, unknown        | clang | -Xclang -disable-llvm-passes -c a.c | heavy unknown-option
  a precompiled header as CMake names it     | clang | -Xclang -include-pch -Xclang x.pch -Xclang -include -Xclang x.h -c a.c | tree precompiled-header a.o in=x.pch
  a precompiled header of another name       | clang | -include-pch x.ast -c a.c | heavy precompiled-header
  a precompiled header without its name      | clang | -c a.c -Xclang -include-pch | heavy unknown-option
  a precompiled header called as an option   | clang | -c a.c -Xclang -include-pch -Xclang -load -Xclang x.so | heavy precompiled-header
  words for LLVM's ears                      | clang | -mllvm -inline-threshold=9 -mllvm --asan-stack=0 -c a.c | tree unknown-option a.o
  a limit of an LLVM pass                    | clang | -mllvm -tail-dup-pred-size=1000 -c a.c | tree unknown-option a.o
  switches of LLVM                           | clang | -mllvm -enable-ipra -mllvm --enable-misched=false -c a.c | tree unknown-option a.o
  an enumeration of LLVM                     | clang | -mllvm -regalloc=basic -c a.c | tree unknown-option a.o
  a value that LLVM does not list            | clang | -mllvm -regalloc=other -c a.c | heavy unknown-option
  a switch of LLVM that prints times         | clang | -mllvm -time-passes -c a.c | heavy unknown-option
  a limit of an LLVM pass that prints        | clang | -mllvm -opt-bisect-limit=3 -c a.c | heavy unknown-option
  a number as the name of LLVM's report      | clang | -mllvm -info-output-file=1 -c a.c | heavy unknown-option
  the default kind of code on a Mac          | clang | -dynamic -c a.c | remote a.o
  the same letters as dumps                  | gcc | -dynamic -c a.c | heavy extra-output
  processors with dots                       | gcc clang | -march=armv8-m.main+fp.dp -Wa,-march=armv8-m.base -c a.c | remote a.o
  a path as a processor                      | gcc clang | -mcpu=../a.b -c a.c | heavy unknown-option
  words for LLVM's ears, unknown             | clang | -mllvm -info-output-file=x -c a.c | heavy unknown-option
  words for LLVM's ears that name a file     | clang | -mllvm -inline-threshold=/x -c a.c | heavy unknown-option
  words for LLVM's ears that load code       | clang | -mllvm -load=x.so -c a.c | heavy unknown-option
  harmless words for clang's own ears        | clang | -Xclang -fuse-ctor-homing -Xclang -disable-O0-optnone -c a.c | tree unknown-option a.o
  notes on headers                           | clang | -fapinotes -c a.c | heavy extra-input
  notes on headers, switched off             | clang | -fno-apinotes -c a.c | remote a.o
  code for linking in parts                  | clang | -flto=thin -fthin-link-bitcode=x -c a.c | heavy extra-output
  counters of vtables                        | g++ | -fvtable-verify=std -fvtv-counts -c a.cpp | heavy extra-output
  paths behind links                         | gcc | -fcanon-prefix-map -ffile-prefix-map=/a=/b -c a.c | heavy host-specific
  offloading                                 | gcc clang | -fopenmp -foffload=nvptx-none -c a.c | heavy several-architectures
  options for an offload compiler            | gcc | -foffload-options=-l_GCC_m -c a.c | remote a.o
  warnings as errors                         | gcc clang | -Wall -Wextra -Werror -pedantic -c a.c | remote a.o
`)
