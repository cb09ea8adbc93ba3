import { HARMLESS_NAMES } from './harmless-names.ts'
import { isProcessorName, type OptionRow, PROCESSOR_OPTIONS, treeInOneCall } from './option.ts'

/** Options that mean the same to gcc and clang, grouped by meaning. The general allowlists come last. */
export const SHARED_OPTIONS: readonly OptionRow[] = [
  // --- the kind of command
  { none: '-c', role: 'object' },
  { none: '-S', role: 'assembly' },
  { none: '-E -M -MM -MG', role: 'preprocess' },
  { none: '--version --help -help --target-help -### -dumpmachine -dumpversion', role: 'ask' },
  { none: '-march=help -mcpu=help -mtune=help', role: 'ask' },
  { none: '-dumpspecs -dumpfullversion', glued: '--help= -print- --print-', role: 'ask' },
  { none: '-fsyntax-only', local: 'preprocess-only' },
  { none: '-v --verbose', local: 'not-a-compile' },

  // --- handled by the parser
  { either: '-o', next: '--output', glued: '--output=', role: 'output' },
  { either: '-x', role: 'language' },
  { next: '-arch', role: 'architecture' },
  { none: '-MD -MMD -MP', either: '-MF -MT -MQ', role: 'dependencies' },
  { glued: '-Wp,', next: '-Xpreprocessor', role: 'preprocessor-args' },
  { glued: '-Wa,', next: '-Xassembler', role: 'assembler-args' },

  // --- read by the preprocessor alone
  { either: '-D -U', none: '-undef', stage: 'macro', paths: 'none' },
  { either: '-I -iquote', stage: 'preprocess', paths: 'headers' },
  { either: '-isystem -idirafter', stage: 'preprocess', paths: 'system-headers' },
  { either: '-iprefix -iwithprefix -iwithprefixbefore', stage: 'preprocess' },
  // In a call that only links, clang warns that it is unused, except for Apple's targets.
  { either: '-F', stage: 'preprocess', trait: 'one-call' },
  { next: '--sysroot', glued: '--sysroot=', stage: 'preprocess', paths: 'system-headers' },
  { glued: '-finput-charset=', none: '-nostdinc -nostdinc++', stage: 'preprocess', paths: 'none' },
  { none: '-remap -fworking-directory -fno-working-directory', stage: 'preprocess' },
  { either: '-include', stage: 'preprocess', paths: 'headers', trait: 'forced-include' },
  { either: '-imacros', stage: 'preprocess', paths: 'headers', trait: 'forced-macros' },
  { none: '-traditional-cpp', stage: 'preprocess', trait: 'resolves-macros' },
  { none: '-I-', local: 'unknown-option' },
  { none: '-P -C -CC', local: 'preprocess-only' },
  { none: '-H', stage: 'both', needsTree: 'preprocess-only' },

  // --- read by both stages
  { none: '-ansi -trigraphs -pipe -pthread -w -p -pg', stage: 'both', paths: 'none' },
  { none: '-no-canonical-prefixes -canonical-prefixes', stage: 'both', paths: 'none' },
  // With any other length, the line breaks in a message depend on the length of its path.
  { none: '-fmessage-length=0', stage: 'both', paths: 'none' },
  { glued: '-std= --std=', stage: 'both', paths: 'none' },
  { none: '-pedantic -pedantic-errors --pedantic -Wpedantic', stage: 'both', paths: 'none', trait: 'pedantic' },
  { none: '-Wtraditional -Wsystem-headers', stage: 'both', paths: 'none', trait: 'pedantic' },
  { glued: '-fdebug-prefix-map= -ffile-prefix-map= -fmacro-prefix-map=', stage: 'both' },
  { glued: '-fcoverage-prefix-map= -fprofile-prefix-map=', stage: 'both' },
  { glued: '-fdebug-compilation-dir= -frandom-seed=', stage: 'both', paths: 'none' },
  { glued: '-finstrument-functions-exclude-file-list=', stage: 'compile' },
  { glued: '-fbuiltin- -fno-builtin- -ffixed- -fcall-used-', stage: 'both', paths: 'none', plain: true },
  { glued: '-fcall-saved- -ftemplate-depth- -finline-limit-', stage: 'both', paths: 'none', plain: true },
  { next: '--param', glued: '--param=', stage: 'both', paths: 'none', plain: true },
  { glued: PROCESSOR_OPTIONS, stage: 'both', paths: 'none', accepts: isProcessorName },
  { either: '-G', none: '-pthreads', stage: 'both' },
  // The byte order, which may select other headers.
  { none: '-EB -EL', stage: 'both', needsTree: 'unknown-option' },

  // --- debug info
  { none: '-g0 -g1 -g2 -ggdb -ggdb0 -ggdb1 -ggdb2', stage: 'both', paths: 'none' },
  { none: '-g3 -ggdb3', stage: 'both', paths: 'none', trait: 'macro-debug' },
  { none: '-gcolumn-info -gstrict-dwarf -gpubnames -ggnu-pubnames', stage: 'both', paths: 'none' },
  { none: '-gsplit-dwarf -gsplit-dwarf=split', stage: 'both', writes: '.dwo' },
  { none: '-gsplit-dwarf=single', stage: 'both' },
  { glued: '-gsplit-dwarf=', local: 'extra-output' },
  { none: '-gmodules', local: 'modules' },

  // --- extra outputs
  { none: '-fstack-usage', stage: 'compile', writes: '.su' },
  { glued: '-save-temps --save-temps -fdump -fopt-info', local: 'extra-output' },
  { glued: '-fcompare-debug -fsave-optimization-record', local: 'extra-output' },
  { glued: '-ftime-report -ftime-trace -fmem-report -fdiagnostics-format=', none: '-time', local: 'extra-output' },
  {
    none: `-fdiagnostics-format=text -fdiagnostics-format=json -fdiagnostics-format=json-stderr
      -fdiagnostics-format=sarif-stderr -fdiagnostics-format=clang -fdiagnostics-format=msvc`,
    stage: 'both',
    paths: 'none',
    needsTree: 'extra-output',
  },

  // --- written into the object, or depending on this machine
  { none: '-frecord-gcc-switches -fverbose-asm', ...treeInOneCall('recorded-command-line') },
  // Also matches `native+crypto`.
  { glued: '-march=native -mtune=native -mcpu=native', local: 'host-specific' },
  { either: '-B -b', local: 'host-specific' },
  { either: '-isysroot', stage: 'both', paths: 'system-headers', trait: 'sdk' },
  { glued: '-specs= --specs=', next: '-specs --specs -wrapper', local: 'host-specific' },
  { glued: '-fexec-charset= -fwide-exec-charset=', stage: 'both', needsTree: 'host-specific' },

  // --- plugins, profiles, modules, precompiled headers
  { glued: '-fplugin', next: '-fplugin', local: 'plugin' },
  { none: '--coverage -coverage -ftest-coverage', writes: '.gcno', ...treeInOneCall('profile') },
  { none: '-fprofile-arcs -fprofile-generate -fprofile-values', ...treeInOneCall('profile') },
  { none: '-fprofile-correction -fprofile-abs-path', ...treeInOneCall('profile') },
  { glued: '-fprofile-generate= -fprofile-dir=', ...treeInOneCall('profile') },
  { glued: '-fprofile-filter-files= -fprofile-exclude-files=', ...treeInOneCall('profile') },
  { none: '-fprofile-use -fauto-profile -fbranch-probabilities -fprofile-instr-use', role: 'profile-use' },
  { glued: '-fprofile-use= -fauto-profile=', role: 'profile-use' },
  // Any other profiling option, including future ones.
  { glued: '-fprofile- -fcoverage-mapping -fbranch-prob', local: 'profile' },
  { none: '-fprofile-update=atomic -fprofile-update=single', stage: 'compile' },
  { glued: '-fmodule -fcxx-modules -fimplicit-module -fprebuilt-', local: 'modules' },
  { glued: '-fpch', local: 'precompiled-header' },
  { none: '-Winvalid-pch', stage: 'both', paths: 'none', needsTree: 'precompiled-header' },
  { none: '-fpch-instantiate-templates', stage: 'both', needsTree: 'precompiled-header' },

  // --- link-time optimization and offloading
  { glued: '-flto', none: '-fwhole-program', stage: 'both', trait: 'one-call' },
  { glued: '-foffload -fopenmp-targets=', local: 'several-architectures' },

  // --- read by the linker alone
  { next: '-Xlinker -u -z -e --entry', glued: '-Wl, -fuse-ld= -static-lib -shared-lib', stage: 'link' },
  { either: '-l -L -T', none: '-s -t -static -rdynamic -symbolic', stage: 'link' },
  { none: '-nostdlib -nostartfiles -nodefaultlibs -nolibc -nostdlib++', stage: 'link' },
  { none: '-shared -pie -no-pie -nopie -static-pie -r', stage: 'link', trait: 'one-call' },

  // --- known to be harmless; an unlisted option might read or write files
  { glued: '-f', stage: 'both', known: HARMLESS_NAMES['-f'], plain: true },
  { glued: '-m', stage: 'both', paths: 'none', known: HARMLESS_NAMES['-m'], plain: true },
  { glued: '-g', stage: 'both', known: HARMLESS_NAMES['-g'], plain: true },
  { none: '-g', stage: 'both', paths: 'none' },
  { none: '-O -O0 -O1 -O2 -O3 -O4 -O5 -O6 -O7 -O8 -O9 -Os -Oz -Og -Ofast', stage: 'both', paths: 'none' },
  // `-W` is reserved for warnings, except for `-Wa,`, `-Wl,` and `-Wp,`, which have rows above.
  { glued: '-W', stage: 'both', paths: 'none', plain: true },
]
