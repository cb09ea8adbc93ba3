import { HARMLESS, NOT_YET } from '../../action/local-reason.ts'
import type { ToolReasons } from '../definition.ts'
import { adviceForCause } from './cause-advice.ts'
import { NO_TREE_REASONS } from './no-tree-reasons.ts'

declare module '../../action/local-reason.ts' {
  interface ReasonCodes {
    cc: keyof typeof OWN
  }
}

const OWN = {
  'preprocess-only': {
    why: 'it only preprocesses, lists dependencies or checks syntax',
    brief: 'only preprocessed',
    remedy: HARMLESS,
    isExpected: true,
  },
  'no-source': { why: 'it names no source file', brief: 'without a source file', remedy: HARMLESS, isExpected: true },
  'several-sources': {
    why: 'it names several input files',
    brief: 'several sources in one call',
    remedy:
      'Compile each source in a separate call, as make does by default, and pass objects and libraries only to links.',
  },
  'stdin-source': {
    why: 'it reads its source from stdin, a pipe or a device',
    brief: 'source from stdin',
    counted: 'from stdin',
    remedy: 'Compile from a file.',
  },
  'assembler-source': {
    why: 'its source is assembly of a kind that is not distributed',
    brief: 'assembly',
    remedy: HARMLESS,
  },
  'output-not-a-file': {
    why: 'its output is not a regular file, or is one of its other files',
    brief: 'output is not a file',
    counted: 'without an output file',
    remedy: HARMLESS,
  },
  'system-folder': {
    why: 'it uses a system directory, which differs between machines (`/usr/lib`, `/etc` …)',
    brief: 'in system directories',
    remedy:
      'To distribute it, keep the sources and the build elsewhere. For `npm install -g`, add `--prefix ~/.local`.',
  },
  plugin: {
    why: 'it loads a compiler plugin',
    brief: 'compiler plugins',
    counted: 'with compiler plugins',
    remedy: 'Build without the plugin where you do not need it.',
  },
  'recorded-command-line': {
    why: 'it records its command line in the output',
    brief: 'records its command line',
    counted: 'with a recorded command line',
    remedy: 'Build without that option where you do not need it.',
  },
  profile: { why: 'it writes or reads a profile', brief: 'profiling', counted: 'with profiling', remedy: NOT_YET },
  modules: { why: 'it builds or uses C++ modules', brief: 'C++ modules', counted: 'with C++ modules', remedy: NOT_YET },
  'precompiled-header': {
    why: 'it builds or uses a precompiled header',
    brief: 'precompiled headers',
    one: 'precompiled header',
    remedy: NOT_YET,
  },
  'response-file': {
    why: 'it names a response file (`@FILE`) that cannot be read',
    brief: 'unreadable response file',
    counted: 'with an unreadable response file',
    remedy: 'Check that the file exists, is text in UTF-8, and does not name itself.',
  },
  'several-architectures': {
    why: 'it compiles for several architectures at once, and could not be split',
    brief: 'several architectures at once',
    counted: 'for several architectures',
    remedy: 'Compile for one architecture at a time.',
  },
  'no-lto-peers': {
    why: 'no other machine can compile LTO partitions with this compiler',
    brief: 'no machine for LTO partitions',
    counted: 'with no machine for LTO partitions',
    remedy: 'A worker needs the full sandbox, and the same gcc, either installed or shipped.',
  },
  'text-unfit': {
    why: 'its preprocessed source would compile differently on another machine',
    brief: 'cannot be sent preprocessed',
    remedy:
      'Peers with the same compiler and a full sandbox accept the original files instead; run `hg doctor` there. That works only if the source’s headers are known in advance.',
  },
}

export const CC_REASONS = {
  own: OWN,
  forCause: adviceForCause,
  reworded: {
    'unknown-language': {
      why: 'its language is not C, C++, Objective-C or assembly',
      remedy:
        'Others, such as HIP and Fortran, are not distributed. On Linux, `hgbuild --cache-commands` caches them in builds with make or ninja.',
    },
    'unknown-compiler': {
      why: 'its compiler is neither gcc nor clang, nor a script that is seen to start one of them',
      remedy: 'Build with gcc or clang. Other compilers, such as `zig cc`, always run locally.',
    },
    'host-specific': {
      remedy: 'See docs/compiler-support.md for the options and set-ups that tie a compile to its machine.',
    },
    environment: {
      remedy: 'Unset that variable for the build if you can.',
    },
    'other-programs': {
      why: 'PATH selects an unrecognized assembler, linker or compiler',
      remedy:
        "Remove directories that contain another `as` or `ld` from the front of PATH, and those with other builds of the compiler's libraries from the library path.",
    },
    'tells-time': {
      remedy:
        'Keep __DATE__, __TIME__ and __TIMESTAMP__ in one small file. With gcc, SOURCE_DATE_EPOCH fixes the first two.',
    },
    'preprocess-failed': { why: 'the preprocessor failed or warned, so the local compiler ran to report it' },
  },
  noTree: NO_TREE_REASONS,
  misses: {
    'environment-changed': {
      remedy: 'Keep variables such as CPATH, LANG and SOURCE_DATE_EPOCH the same in each build.',
    },
    'header-changed': { why: 'a header or another file that it reads has changed' },
    'date-changed': { remedy: 'Set SOURCE_DATE_EPOCH, or keep __DATE__ and __TIME__ in one small file.' },
  },
} satisfies ToolReasons
