import { isHarmlessLlvmOption, isPathFreeLlvmOption } from './inner-names.ts'
import { optionTable, treeInOneCall } from './option.ts'
import { SHARED_OPTIONS } from './shared.ts'
import { UNSUPPORTED_OPTIONS } from './unsupported.ts'

/** Their value is a list or a profile that the compiler reads. */
const NAME_INPUTS = `
-fsanitize-ignorelist= -fsanitize-blacklist=
-fsanitize-system-ignorelist= -fsanitize-system-blacklist= -fexperimental-sanitize-metadata-ignorelist=
-fsanitize-coverage-allowlist= -fsanitize-coverage-ignorelist=
-fsanitize-coverage-whitelist= -fsanitize-coverage-blacklist= -fsanitize-coverage-blocklist=
-fxray-always-instrument= -fxray-never-instrument= -fxray-attr-list=
-frandomize-layout-seed-file= -fbasic-block-sections=list= -fprofile-list=
-fprofile-instr-use= -fprofile-sample-use= --warning-suppression-mappings=
`

/** The option table for clang: the shared options plus those specific to clang. */
export const CLANG_OPTIONS = optionTable(UNSUPPORTED_OPTIONS, SHARED_OPTIONS, [
  { none: '--help-hidden', glued: '--autocomplete=', role: 'ask' },
  { none: '-MV', role: 'dependencies' },

  { either: '-cxx-isystem -isystem-after -stdlib++-isystem', stage: 'preprocess' },
  { either: '-iframework -iwithsysroot -iframeworkwithsysroot -ivfsoverlay', stage: 'preprocess' },
  { none: '-nobuiltininc -nostdlibinc -ibuiltininc', stage: 'preprocess', paths: 'none' },

  { next: '-target -meabi -mthread-model', stage: 'both', paths: 'none' },
  { glued: '--target= -stdlib= -fclang-abi-compat= -fms-compatibility-version=', stage: 'both', paths: 'none' },
  { next: '-fdebug-compilation-dir', stage: 'both' },
  { glued: '-ffile-compilation-dir=', stage: 'both', paths: 'none' },
  { glued: '-fcoverage-compilation-dir=', stage: 'both' },
  { none: '-integrated-as -Qunused-arguments -Qn -Qy -no-cpp-precomp -dynamic', stage: 'both', paths: 'none' },
  {
    none: '-enable-trivial-auto-var-init-zero-knowing-it-will-be-removed-from-clang',
    stage: 'both',
    paths: 'none',
    trait: 'one-call',
  },
  // An external assembler is not part of the toolchain: it may differ on a peer, or change over time.
  { none: '-no-integrated-as -fno-integrated-as -fno-integrated-objemitter', local: 'host-specific' },
  { none: '--start-no-unused-arguments --end-no-unused-arguments --no-default-config', stage: 'both', paths: 'none' },
  // clang does not read gcc's specs files. It only warns that the option is unused, once for the whole call.
  { glued: '-specs= --specs=', ...treeInOneCall('host-specific') },
  // These select the gcc whose headers are used. Distributions set them in clang's configuration files.
  { glued: '--gcc-triple=', stage: 'preprocess', paths: 'none' },
  { glued: '--gcc-install-dir= --gcc-toolchain=', stage: 'preprocess', paths: 'system-headers' },
  // The directory of the built-in headers and the sanitizers' ignore lists. Nix's wrapper sets it.
  { next: '-resource-dir', glued: '-resource-dir=', stage: 'preprocess' },
  { glued: '-Rpass -Rno-pass', stage: 'compile', plain: true },

  { none: '-gline-tables-only -gmlt -gline-directives-only -gfull -gused', stage: 'both' },
  { none: '-glldb -gsce -gdbx -gcodeview -ginline-line-tables', stage: 'both' },
  { none: '-glldb3 -gsce3 -gdbx3 -fdebug-macro', stage: 'both', trait: 'macro-debug' },
  { none: '-gembed-source', stage: 'both', needsTree: 'extra-input' },
  { none: '-grecord-gcc-switches -grecord-command-line', ...treeInOneCall('recorded-command-line') },
  { none: '-frecord-command-line -gcodeview-command-line', ...treeInOneCall('recorded-command-line') },
  { glued: '-fembed-bitcode', local: 'recorded-command-line' },

  { next: '-serialize-diagnostics --serialize-diagnostics', names: 'output', ...treeInOneCall('extra-output') },
  { none: '-fsave-optimization-record', writes: '.opt.yaml', ...treeInOneCall('extra-output') },
  { none: '-fsave-optimization-record=yaml', writes: '.opt.yaml', ...treeInOneCall('extra-output') },
  { glued: '-foptimization-record-file=', names: 'output', ...treeInOneCall('extra-output') },
  { none: '-ftime-trace', glued: '-ftime-trace=', role: 'time-trace' },
  { glued: '-ftime-trace-granularity=', stage: 'compile', trait: 'one-call', plain: true, needsTree: 'extra-output' },
  { next: '-MJ -dependency-file -dependency-dot -module-dependency-dir', local: 'extra-output' },
  { next: '-index-store-path -gen-cdb-fragment-path -dumpdir', local: 'extra-output' },
  { next: '-Xanalyzer --analyzer-output -dsym-dir', glued: '--analyze -fproc-stat-report', local: 'extra-output' },
  // Written only after a crash, and a compile that fails on a peer is repeated locally.
  { glued: '-fcrash-diagnostics-dir=', paths: 'none', ...treeInOneCall('extra-output') },
  { glued: '-gen-reproducer', local: 'extra-output' },
  { none: '-emit-llvm', ...treeInOneCall('extra-output') },
  { none: '-emit-ast -emit-interface-stubs', glued: '-fdepfile-entry= -objcmt- -object', local: 'extra-output' },
  { glued: '-fthin-link-bitcode= -foutput-class-dir=', local: 'extra-output' },
  { glued: '-fdriver-only -fdebug-pass- -fhip-dump- -fopenmp-dump-', local: 'extra-output' },

  { glued: '-fms-secure-hotpatch -fthinlto- -frewrite-map-file', local: 'extra-input' },
  { glued: '-fapinotes -fswift-version-independent-apinotes', local: 'extra-input' },
  { glued: '-fembed-offload-object= -fcompile-resource=', local: 'extra-input' },
  { glued: '-fbootclasspath= -fclasspath= -fextdirs=', local: 'extra-input' },
  { next: '-filelist -fintrinsic-modules-path -fopenmp-host-ir-file-path', local: 'extra-input' },
  { glued: NAME_INPUTS, names: 'input', ...treeInOneCall('extra-input') },

  { none: '-fprofile-sample-accurate', stage: 'both' },
  { glued: '-fpass-plugin=', next: '-load -add-plugin -plugin', local: 'plugin' },
  { none: '-fprofile-instr-generate -fcoverage-mapping', ...treeInOneCall('profile') },
  { none: '-ftemporal-profile -forder-file-instrumentation', ...treeInOneCall('profile') },
  { glued: '-fprofile-instr-generate=', ...treeInOneCall('profile') },
  { glued: '-fcs-profile- -fmemory-profile -fcreate-profile -fcodegen-data', local: 'profile' },
  { next: '-include-pch', stage: 'both', names: 'precompiled', needsTree: 'precompiled-header' },
  // The files that it compares are inputs already.
  { none: '-fpch-validate-input-files-content', stage: 'both', needsTree: 'precompiled-header' },
  { next: '-emit-pch', local: 'precompiled-header' },
  { none: '-fmodule-output --precompile', glued: '-fmodule-output= -fmodule-file=', role: 'modules' },
  { none: '-fmodules-reduced-bmi -fexperimental-modules-reduced-bmi', role: 'modules' },
  { next: '-fmodules-user-build-path', glued: '-fbuiltin-module-map -fbuild-session -fno_modules-', local: 'modules' },
  { none: '-fsystem-module -module-file-info -fforce-check-cxx20-modules-input-files', local: 'modules' },
  { none: '-fvalidate-ast-input-files-content -fno_pch-validate-input-files-content', local: 'precompiled-header' },

  { glued: '--config --gcc-toolchain -gcc-toolchain -ccc- --driver-mode -working-directory', local: 'host-specific' },
  { glued: '-multi-lib-config= -mzos-hlq- -mzos-sys-include=', local: 'host-specific' },
  { next: '--config --gcc-toolchain -working-directory', local: 'host-specific' },
  { glued: '-Xarch_ -Xopenmp-target -Xcuda- --offload -fsycl', local: 'several-architectures' },
  { next: '-darwin-target-variant -darwin-target-variant-triple', local: 'several-architectures' },
  { next: '-dylib_file', either: '-dylinker_install_name', glued: '-d', local: 'unknown-option' },
  { next: '-Xclang', role: 'inner-args' },
  // In a link-only command, clang warns that this option is unused.
  {
    next: '-mllvm',
    isPathFree: isPathFreeLlvmOption,
    accepts: isHarmlessLlvmOption,
    plain: true,
    ...treeInOneCall('unknown-option'),
  },
  { next: '-mmlir', glued: '-Xclang= -mllvm= -cc1 -ObjC', local: 'unknown-option' },
  { none: '-frewrite-includes -frewrite-imports -fminimize-whitespace -fdirectives-only', local: 'unknown-option' },
  { none: '-fkeep-system-includes -fuse-line-directives', local: 'unknown-option' },

  { glued: '-rtlib= --rtlib= -unwindlib= --unwindlib= --ld-path=', stage: 'link' },
  { next: '-framework -install_name -compatibility_version -current_version', stage: 'link' },
  { none: '-headerpad_max_install_names -dead_strip', stage: 'link' },
  { none: '-dynamiclib -bundle', stage: 'link', trait: 'one-call' },
])
