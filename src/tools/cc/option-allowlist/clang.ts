import { isHarmlessLlvmOption, isPathFreeLlvmOption } from './inner-names.ts'
import { type OptionRow, optionTable } from './option.ts'
import { SHARED_OPTIONS } from './shared.ts'
import { UNSUPPORTED_OPTIONS } from './unsupported.ts'

const CLANG_ROWS: readonly OptionRow[] = [
  { value: 'none', names: '--help-hidden', means: { role: 'ask' } },
  { value: 'glued', names: '--autocomplete=', means: { role: 'ask' } },
  { value: 'none', names: '-MV', means: { role: 'dependencies' } },

  { value: 'either', names: '-cxx-isystem -isystem-after -stdlib++-isystem', means: { stage: 'preprocess' } },
  { value: 'either', names: '-iframework -iwithsysroot -iframeworkwithsysroot', means: { stage: 'preprocess' } },
  { value: 'either', names: '-ivfsoverlay', means: { stage: 'preprocess' } },
  { value: 'none', names: '-nobuiltininc -nostdlibinc -ibuiltininc', means: { stage: 'preprocess', paths: 'none' } },

  { value: 'next', names: '-target -meabi -mthread-model', means: { stage: 'both', paths: 'none' } },
  {
    value: 'glued',
    names: '--target= -stdlib= -fclang-abi-compat= -fms-compatibility-version=',
    means: { stage: 'both', paths: 'none' },
  },
  { value: 'next', names: '-fdebug-compilation-dir', means: { stage: 'both' } },
  { value: 'glued', names: '-ffile-compilation-dir=', means: { stage: 'both', paths: 'none' } },
  { value: 'glued', names: '-fcoverage-compilation-dir=', means: { stage: 'both' } },
  {
    value: 'none',
    names: '-integrated-as -Qunused-arguments -Qn -Qy -no-cpp-precomp -dynamic',
    means: { stage: 'both', paths: 'none' },
  },
  {
    value: 'none',
    names: '-enable-trivial-auto-var-init-zero-knowing-it-will-be-removed-from-clang',
    means: { stage: 'both', paths: 'none', trait: 'one-call' },
  },
  // An external assembler is not part of the toolchain: it may differ on a peer, or change over time.
  { value: 'none', names: '-no-integrated-as -fno-integrated-as', means: { local: 'host-specific' } },
  { value: 'none', names: '-fno-integrated-objemitter', means: { local: 'host-specific' } },
  {
    value: 'none',
    names: '--start-no-unused-arguments --end-no-unused-arguments',
    means: { stage: 'both', paths: 'none' },
  },
  { value: 'none', names: '--no-default-config', means: { stage: 'both', paths: 'none' } },
  // clang does not read gcc's specs files. It only warns that the option is unused, once for the whole call.
  {
    value: 'glued',
    names: '-specs= --specs=',
    means: { stage: 'both', trait: 'one-call', needsTree: 'host-specific' },
  },
  // These select the gcc whose headers are used. Distributions set them in clang's configuration files.
  { value: 'glued', names: '--gcc-triple=', means: { stage: 'preprocess', paths: 'none' } },
  {
    value: 'glued',
    names: '--gcc-install-dir= --gcc-toolchain=',
    means: { stage: 'preprocess', paths: 'system-headers' },
  },
  // The directory of the built-in headers and the sanitizers' ignore lists. Nix's wrapper sets it.
  { value: 'next', names: '-resource-dir', means: { stage: 'preprocess' } },
  { value: 'glued', names: '-resource-dir=', means: { stage: 'preprocess' } },
  { value: 'glued', names: '-Rpass -Rno-pass', means: { stage: 'compile', plain: true } },

  { value: 'none', names: '-gline-tables-only -gmlt -gline-directives-only -gfull -gused', means: { stage: 'both' } },
  { value: 'none', names: '-glldb -gsce -gdbx -gcodeview -ginline-line-tables', means: { stage: 'both' } },
  { value: 'none', names: '-glldb3 -gsce3 -gdbx3 -fdebug-macro', means: { stage: 'both', trait: 'macro-debug' } },
  { value: 'none', names: '-gembed-source', means: { stage: 'both', needsTree: 'extra-input' } },
  {
    value: 'none',
    names: '-grecord-gcc-switches -grecord-command-line -frecord-command-line -gcodeview-command-line',
    means: { stage: 'both', trait: 'one-call', needsTree: 'recorded-command-line' },
  },
  { value: 'glued', names: '-fembed-bitcode', means: { local: 'recorded-command-line' } },

  {
    value: 'next',
    names: '-serialize-diagnostics --serialize-diagnostics',
    means: { stage: 'both', trait: 'one-call', names: 'output', needsTree: 'extra-output' },
  },
  {
    value: 'none',
    names: '-fsave-optimization-record -fsave-optimization-record=yaml',
    means: { stage: 'both', trait: 'one-call', writes: '.opt.yaml', needsTree: 'extra-output' },
  },
  {
    value: 'glued',
    names: '-foptimization-record-file=',
    means: { stage: 'both', trait: 'one-call', names: 'output', needsTree: 'extra-output' },
  },
  { value: 'none', names: '-ftime-trace', means: { role: 'time-trace' } },
  { value: 'glued', names: '-ftime-trace=', means: { role: 'time-trace' } },
  {
    value: 'glued',
    names: '-ftime-trace-granularity=',
    means: { stage: 'compile', trait: 'one-call', plain: true, needsTree: 'extra-output' },
  },
  { value: 'next', names: '-MJ', means: { local: 'extra-output' } },
  { value: 'next', names: '-dependency-file -dependency-dot -module-dependency-dir', means: { local: 'extra-output' } },
  { value: 'next', names: '-index-store-path -gen-cdb-fragment-path -dumpdir', means: { local: 'extra-output' } },
  { value: 'next', names: '-Xanalyzer --analyzer-output -dsym-dir', means: { local: 'extra-output' } },
  {
    value: 'glued',
    names: '--analyze -fproc-stat-report',
    means: { local: 'extra-output' },
  },
  // Written only after a crash, and a compile that fails on a peer is repeated locally.
  {
    value: 'glued',
    names: '-fcrash-diagnostics-dir=',
    means: { stage: 'both', paths: 'none', trait: 'one-call', needsTree: 'extra-output' },
  },
  { value: 'glued', names: '-gen-reproducer', means: { local: 'extra-output' } },
  { value: 'none', names: '-emit-llvm', means: { stage: 'both', trait: 'one-call', needsTree: 'extra-output' } },
  { value: 'none', names: '-emit-ast -emit-interface-stubs', means: { local: 'extra-output' } },
  { value: 'glued', names: '-fdepfile-entry= -objcmt- -object', means: { local: 'extra-output' } },
  { value: 'glued', names: '-fthin-link-bitcode= -foutput-class-dir=', means: { local: 'extra-output' } },
  { value: 'glued', names: '-fdriver-only -fdebug-pass- -fhip-dump- -fopenmp-dump-', means: { local: 'extra-output' } },

  { value: 'glued', names: '-fms-secure-hotpatch -fthinlto- -frewrite-map-file', means: { local: 'extra-input' } },
  { value: 'glued', names: '-fapinotes -fswift-version-independent-apinotes', means: { local: 'extra-input' } },
  { value: 'glued', names: '-fembed-offload-object= -fcompile-resource=', means: { local: 'extra-input' } },
  { value: 'glued', names: '-fbootclasspath= -fclasspath= -fextdirs=', means: { local: 'extra-input' } },
  { value: 'next', names: '-filelist -fintrinsic-modules-path', means: { local: 'extra-input' } },
  ...[
    '-fsanitize-ignorelist= -fsanitize-blacklist=',
    '-fsanitize-system-ignorelist= -fsanitize-system-blacklist= -fexperimental-sanitize-metadata-ignorelist=',
    '-fsanitize-coverage-allowlist= -fsanitize-coverage-ignorelist=',
    '-fsanitize-coverage-whitelist= -fsanitize-coverage-blacklist= -fsanitize-coverage-blocklist=',
    '-fxray-always-instrument= -fxray-never-instrument= -fxray-attr-list=',
    '-frandomize-layout-seed-file= -fbasic-block-sections=list= -fprofile-list=',
    '-fprofile-instr-use= -fprofile-sample-use= --warning-suppression-mappings=',
  ].map(
    (names): OptionRow => ({
      value: 'glued',
      names,
      means: { stage: 'both', trait: 'one-call', names: 'input', needsTree: 'extra-input' },
    }),
  ),
  { value: 'next', names: '-fopenmp-host-ir-file-path', means: { local: 'extra-input' } },

  { value: 'none', names: '-fprofile-sample-accurate', means: { stage: 'both' } },
  { value: 'glued', names: '-fpass-plugin=', means: { local: 'plugin' } },
  { value: 'next', names: '-load -add-plugin -plugin', means: { local: 'plugin' } },
  {
    value: 'none',
    names: '-fprofile-instr-generate -fcoverage-mapping -ftemporal-profile -forder-file-instrumentation',
    means: { stage: 'both', trait: 'one-call', needsTree: 'profile' },
  },
  {
    value: 'glued',
    names: '-fprofile-instr-generate=',
    means: { stage: 'both', trait: 'one-call', needsTree: 'profile' },
  },
  {
    value: 'glued',
    names: '-fcs-profile- -fmemory-profile -fcreate-profile -fcodegen-data',
    means: { local: 'profile' },
  },
  {
    value: 'next',
    names: '-include-pch',
    means: { stage: 'both', names: 'precompiled', needsTree: 'precompiled-header' },
  },
  // The files that it compares are inputs already.
  {
    value: 'none',
    names: '-fpch-validate-input-files-content',
    means: { stage: 'both', needsTree: 'precompiled-header' },
  },
  { value: 'next', names: '-emit-pch', means: { local: 'precompiled-header' } },
  { value: 'none', names: '-fmodule-output --precompile', means: { role: 'modules' } },
  { value: 'none', names: '-fmodules-reduced-bmi -fexperimental-modules-reduced-bmi', means: { role: 'modules' } },
  { value: 'glued', names: '-fmodule-output= -fmodule-file=', means: { role: 'modules' } },
  { value: 'next', names: '-fmodules-user-build-path', means: { local: 'modules' } },
  { value: 'glued', names: '-fbuiltin-module-map -fbuild-session -fno_modules-', means: { local: 'modules' } },
  { value: 'none', names: '-fsystem-module -module-file-info', means: { local: 'modules' } },
  {
    value: 'none',
    names: '-fforce-check-cxx20-modules-input-files',
    means: { local: 'modules' },
  },
  {
    value: 'none',
    names: '-fvalidate-ast-input-files-content -fno_pch-validate-input-files-content',
    means: { local: 'precompiled-header' },
  },

  {
    value: 'glued',
    names: '--config --gcc-toolchain -gcc-toolchain -ccc- --driver-mode',
    means: { local: 'host-specific' },
  },
  { value: 'glued', names: '-working-directory', means: { local: 'host-specific' } },
  { value: 'glued', names: '-multi-lib-config= -mzos-hlq- -mzos-sys-include=', means: { local: 'host-specific' } },
  { value: 'next', names: '--config --gcc-toolchain -working-directory', means: { local: 'host-specific' } },
  {
    value: 'glued',
    names: '-Xarch_ -Xopenmp-target -Xcuda- --offload -fsycl',
    means: { local: 'several-architectures' },
  },
  {
    value: 'next',
    names: '-darwin-target-variant -darwin-target-variant-triple',
    means: { local: 'several-architectures' },
  },
  { value: 'next', names: '-dylib_file', means: { local: 'unknown-option' } },
  { value: 'either', names: '-dylinker_install_name', means: { local: 'unknown-option' } },
  { value: 'glued', names: '-d', means: { local: 'unknown-option' } },
  { value: 'next', names: '-Xclang', means: { role: 'inner-args' } },
  {
    value: 'next',
    names: '-mllvm',
    // In a link-only command, clang warns that this option is unused.
    means: {
      stage: 'both',
      isPathFree: isPathFreeLlvmOption,
      trait: 'one-call',
      accepts: isHarmlessLlvmOption,
      plain: true,
      needsTree: 'unknown-option',
    },
  },
  { value: 'next', names: '-mmlir', means: { local: 'unknown-option' } },
  { value: 'glued', names: '-Xclang= -mllvm= -cc1 -ObjC', means: { local: 'unknown-option' } },
  {
    value: 'none',
    names: '-frewrite-includes -frewrite-imports -fminimize-whitespace -fdirectives-only',
    means: { local: 'unknown-option' },
  },
  {
    value: 'none',
    names: '-fkeep-system-includes -fuse-line-directives',
    means: { local: 'unknown-option' },
  },

  { value: 'glued', names: '-rtlib= --rtlib= -unwindlib= --unwindlib= --ld-path=', means: { stage: 'link' } },
  {
    value: 'next',
    names: '-framework -install_name -compatibility_version -current_version',
    means: { stage: 'link' },
  },
  { value: 'none', names: '-headerpad_max_install_names -dead_strip', means: { stage: 'link' } },
  { value: 'none', names: '-dynamiclib -bundle', means: { stage: 'link', trait: 'one-call' } },
]

/** The option table for clang: the shared options plus those specific to clang. */
export const CLANG_OPTIONS = optionTable(UNSUPPORTED_OPTIONS, SHARED_OPTIONS, CLANG_ROWS)
