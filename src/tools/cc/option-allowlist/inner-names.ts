import { LLVM_SWITCHES } from './llvm-switches.ts'
import { matchOption, optionTable, treeInOneCall } from './option.ts'

/**
 * Options for clang's front end (`-Xclang`) and for LLVM (`-mllvm`) that only affect code generation. Hundreds of
 * others read or write files, load code or print, so this file lists only options seen in real builds.
 */

/** The allowed options of a single `-Xclang` that the driver does not have; `forwardedStage` judges the others. */
export const FRONTEND_OPTIONS = optionTable([
  {
    none: `-disable-O0-optnone -disable-lifetime-markers -disable-noundef-analysis -enable-noundef-analysis
      -disable-red-zone -fmerge-functions -vectorize-loops -vectorize-slp -no-opaque-pointers -opaque-pointers
      -debug-info-kind=constructor -debug-info-kind=limited -fexperimental-assignment-tracking=disabled`,
    stage: 'both',
    needsTree: 'unknown-option',
  },
  { none: '-fuse-ctor-homing', stage: 'both', paths: 'none', needsTree: 'unknown-option' },
  // CMake selects the runtime library and the debug format for MSVC targets with these.
  { glued: '--dependent-lib=', stage: 'both', paths: 'none' },
  { none: '-flto-visibility-public-std', stage: 'both' },
  { none: '-gcodeview', ...treeInOneCall('recorded-command-line') },
  // A directory below the sysroot. Emscripten passes it.
  { glued: '-iwithsysroot/', paths: 'none', ...treeInOneCall('unknown-option') },
  { glued: '--warning-suppression-mappings=', names: 'input', ...treeInOneCall('extra-input') },
])

/** Whether an option is one of those that every build of clang understands, also for preprocessed source. */
export function isPortableFrontendOption([name, ...passed]: readonly string[]): boolean {
  const meaning = name === '-Xclang' && passed.length === 1 && matchOption(FRONTEND_OPTIONS, passed, 0)?.meaning
  return meaning ? 'stage' in meaning && meaning.needsTree === undefined : false
}

/** Whether an argument of `-mllvm` only affects code generation. LLVM accepts one or two dashes. */
export function isHarmlessLlvmOption(arg: string): boolean {
  const setting = /^--?(.+)$/.exec(arg)?.[1] ?? ''
  const name = /^([\w-]+)=(?:[01]|true|false)$/.exec(setting)?.[1] ?? setting
  return isPathFreeLlvmOption(arg) || LLVM_SWITCHES.has(setting) || LLVM_SWITCHES.has(name)
}

/** Whether it is also known to bring no path into the output. */
export function isPathFreeLlvmOption(arg: string): boolean {
  const [, name = '', value = ''] = /^--?([\w-]+)(?:=(.*))?$/s.exec(arg) ?? []
  return LLVM_NAMES.has(name) || (/^-?\d+$/.test(value) && TUNES_PASS.test(name) && !HAS_SIDE_EFFECTS.test(name))
}

/** The hundreds of numbers that bound an optimization are named alike: `tail-dup-pred-size`, `unroll-max-count`. */
const TUNES_PASS = /-(?:threshold|limit|size|count|cost|penalty|bonus|depth|width|factor|cutoff|iterations)$/
const HAS_SIDE_EFFECTS = /(?:^|-)(?:print|dump|debug\w*|dot|view|trace|remarks?|bisect|verify|log|stats?|file)-/

const LLVM_NAMES: ReadonlySet<string> = new Set(
  `
asan-constructor-kind asan-destructor-kind asan-detect-invalid-pointer-pair asan-force-dynamic-shadow asan-globals
asan-globals-live-support asan-initialization-order asan-instrument-atomics asan-instrument-byval
asan-instrument-dynamic-allocas asan-instrument-reads asan-instrument-writes
asan-kernel asan-kernel-mem-intrinsic-prefix asan-mapping-offset asan-mapping-scale
asan-opt asan-optimize-callbacks asan-recover asan-stack asan-stack-dynamic-alloca asan-use-after-return
asan-use-after-scope asan-use-odr-indicator asan-use-private-alias asan-with-comdat
hwasan-generate-tags-with-calls hwasan-globals hwasan-inline-all-checks hwasan-instrument-atomics
hwasan-instrument-reads hwasan-instrument-stack hwasan-instrument-with-calls hwasan-instrument-writes
hwasan-kernel-mem-intrinsic-prefix hwasan-mapping-offset hwasan-use-after-scope hwasan-use-short-granules
msan-disable-checks msan-eager-checks msan-handle-asm-conservative
msan-keep-going msan-kernel msan-poison-stack msan-track-origins tsan-compound-read-before-write
tsan-distinguish-volatile tsan-instrument-func-entry-exit tsan-instrument-memory-accesses tsan-instrument-read-before-write
sanitizer-coverage-inline-8bit-counters sanitizer-coverage-level sanitizer-coverage-pc-table sanitizer-coverage-prune-blocks
sanitizer-coverage-stack-depth sanitizer-coverage-trace-compares sanitizer-coverage-trace-pc sanitizer-coverage-trace-pc-guard

inline-cost-full unroll-runtime force-vector-interleave vectorize-loops vectorize-slp
instcombine-code-sinking instcombine-lower-dbg-declare
align-all-functions align-all-nofallthru-blocks align-loops x86-align-branch x86-align-branch-boundary
x86-asm-syntax x86-branches-within-32B-boundaries x86-pad-for-align
enable-ext-tsp-block-placement enable-gvn-hoist enable-gvn-sink enable-loop-distribute enable-loop-flatten
enable-loopinterchange enable-machine-outliner enable-matrix enable-merge-functions enable-newgvn enable-shrink-wrap
enable-tail-merge enable-unroll-and-jam hot-cold-split
disable-partial-inlining disable-tail-calls disable-tail-duplicate disable-lsr disable-auto-upgrade-debug-info
combiner-global-alias-analysis split-threshold-for-reg-with-hint

accel-tables dwarf-extended-loc dwarf-inlined-strings dwarf-linkage-names dwarf-op-convert dwarf-sections-as-references
dwarf-use-key-instructions generate-arange-section generate-type-units minimize-addr-in-v5 no-dwarf-ranges-section
use-dwarf-ranges-base-address-specifier use-unknown-locations

enable-emscripten-cxx-exceptions emscripten-cxx-exceptions-allowed enable-emscripten-sjlj wasm-enable-eh wasm-enable-sjlj
wasm-use-legacy-eh
`
    .trim()
    .split(/\s+/),
)
