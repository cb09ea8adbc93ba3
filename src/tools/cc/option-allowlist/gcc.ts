import { optionTable, treeInOneCall } from './option.ts'
import { SHARED_OPTIONS } from './shared.ts'
import { UNSUPPORTED_OPTIONS } from './unsupported.ts'

/** The option table for gcc: the shared options plus those specific to gcc. */
export const GCC_OPTIONS = optionTable(UNSUPPORTED_OPTIONS, SHARED_OPTIONS, [
  { either: '-A', stage: 'macro' },
  { either: '-imultilib -imultiarch', stage: 'preprocess' },
  // Unlike clang, gcc does not name anything after the source's inode.
  { none: '-fopenmp', stage: 'both', paths: 'none' },

  { none: '-gas-loc-support -gas-locview-support -gdescribe-dies', stage: 'both' },
  { none: '-ginline-points -gstatement-frontiers -gvariable-location-views', stage: 'both' },
  { none: '-ginternal-reset-location-views -grecord-gcc-switches', stage: 'both' },
  { none: '-gstabs3 -gxcoff3 -gvms3', stage: 'both', trait: 'macro-debug' },
  { none: '-gtoggle', local: 'host-specific' },
  { glued: '-fdisable- -fenable-', stage: 'both', plain: true },
  // Only recorded, for the link. The driver itself gives it to the LTO partitions of a program that links libm.
  { glued: '-foffload-options=', stage: 'both', trait: 'one-call', plain: true },

  { none: '-fcallgraph-info -fcallgraph-info=su', stage: 'compile', writes: '.ci' },
  { none: '-fcallgraph-info=da -fcallgraph-info=su,da -fcallgraph-info=da,su', stage: 'compile', writes: '.ci' },
  { glued: '-fcallgraph-info=', local: 'extra-output' },
  { none: '-fopt-info -fopt-info-all -fopt-info-optimized', stage: 'both', needsTree: 'extra-output' },
  { none: '-fopt-info-missed -fopt-info-note', stage: 'both', needsTree: 'extra-output' },
  { none: '-fopt-info-vec -fopt-info-vec-optimized', stage: 'both', needsTree: 'extra-output' },
  { none: '-fopt-info-vec-missed -fopt-info-vec-all', stage: 'both', needsTree: 'extra-output' },
  { none: '-fopt-info-inline -fopt-info-inline-optimized', stage: 'both', needsTree: 'extra-output' },
  { none: '-fopt-info-inline-missed -fopt-info-loop', stage: 'both', needsTree: 'extra-output' },
  // Each letter after it selects a dump, even in `-dynamic`.
  { glued: '-d', local: 'extra-output' },
  { none: '-frepo -Q -fstats -gen-decls', local: 'extra-output' },
  { next: '-aux-info', stage: 'compile', trait: 'one-call', names: 'output', needsTree: 'extra-output' },
  { glued: '-aux-info= -time= -fself-test=', next: '-dumpbase -dumpbase-ext -dumpdir --dump', local: 'extra-output' },
  { next: '--dumpbase --dumpbase-ext --dumpdir', local: 'extra-output' },
  { glued: '-fpre-ipa-mem-report -fpost-ipa-mem-report', local: 'extra-output' },
  { glued: '-fdiagnostics-set-output= -fdiagnostics-add-output=', local: 'extra-output' },
  { none: '-fvtv-counts -fvtv-debug -fdbg-cnt-list', glued: '-mdump-tune-features -mlog=', local: 'extra-output' },
  { glued: '-fsearch-include-path', local: 'extra-input' },
  // Resolves the paths that it maps, also those in `#line`, which are not part of an input tree.
  { none: '-fcanon-prefix-map', local: 'host-specific' },

  { none: '-fvpt -fprofile-reorder-functions', ...treeInOneCall('profile') },
  { none: '-fprofile-partial-training -fprofile-info-section', ...treeInOneCall('profile') },
  { glued: '-fprofile-reproducible= -fprofile-update=prefer-atomic', ...treeInOneCall('profile') },
  { none: '-fcondition-coverage -fpath-coverage', writes: '.gcno', ...treeInOneCall('profile') },
  // Only affects `-E`, but Meson passes it to every compile that uses a precompiled header.
  { none: '-fpch-preprocess', stage: 'both', needsTree: 'precompiled-header' },
  { either: '-iplugindir=', local: 'plugin' },
  { none: '-fmodules-ts -fmodules -fdeps-format=p1689r5', role: 'modules' },
  { glued: '-fmodule-mapper= -fdeps-file= -fdeps-target=', role: 'modules' },
  { glued: '-fdeps- -flang-info-', local: 'modules' },
  { none: '-fpreprocessed', stage: 'compile', trait: 'preprocessed-input' },
  { none: '-fdirectives-only -fdebug-cpp -fno-directives-only', local: 'unknown-option' },
  { none: '-traditional -no-integrated-cpp', local: 'unknown-option' },
  { glued: '--completion= -fhelp=', none: '-fhelp -ftarget-help -fversion', role: 'ask' },

  // The linker's -soname.
  { either: '-h', stage: 'link' },
])
