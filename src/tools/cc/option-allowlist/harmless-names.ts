import type { KnownNames } from './option.ts'

/**
 * Options that only affect code generation or diagnostics: they do not read or write files, load code or inspect the
 * machine. Each entry is the text after `-f`, `-m` or `-g`, and also matches with `no-` in front. A trailing `=`
 * accepts any plain value. The lists come from the compilers' own option listings; scripts/review-compiler-options.ts
 * reports what newer versions add.
 *
 * A `*` marks a name as `paths: 'none'`: it brings no path into the output. The row of `-m` says so for all its names.
 */
export const HARMLESS_NAMES: Readonly<Record<'-f' | '-m' | '-g', KnownNames>> = {
  '-f': names(`
AAPCSBitfieldLoad PIC* PIE* aapcs-bitfield-load aapcs-bitfield-width aarch64-jump-table-hardening abi-compat-version=
abi-version=* access-control ada-spec-parent= addrsig* aggressive-function-elimination aggressive-loop-optimizations
align-commons* align-functions* align-functions=* align-jumps* align-jumps=* align-labels* align-labels=* align-loops*
align-loops=* aligned-allocation aligned-new* aligned-new= all-intrinsics all-virtual allback alloc-token-max=
allocation-dce allow-editor-placeholders allow-parameterless-variadic-functions allow-runtime-check-skip-hot-cutoff=
allow-store-data-races* allow-unsupported alt-external-templates altivec altivec-src-compat= analyzer
analyzer-assume-nothrow analyzer-call-summaries analyzer-checker= analyzer-debug-text-art analyzer-feasibility
analyzer-fine-grained analyzer-show-duplicate-count analyzer-show-events-in-system-headers analyzer-simplify-supergraph
analyzer-state-merge analyzer-state-purge analyzer-suppress-followups analyzer-transitivity analyzer-undo-inlining
analyzer-verbose-edges analyzer-verbose-state-changes analyzer-verbosity= android-pad-segment ansi-escape-codes*
apple-kext apple-link-rtlib apple-pragma-pack application-extension approx-func argument-alias argument-noalias
argument-noalias-anything argument-noalias-global asan-shadow-offset= asm* asm-blocks associative-math*
assume-nothrow-exception-dtor assume-phsa assume-sane-operator-new assume-sane-operators-new-delete
assume-unique-vtables assumptions ast astcp astf async-exceptions asynchronous-unwind-tables* atomic-fine-grained-memory
atomic-ignore-denormal-mode atomic-remote-memory auto-import auto-inc-dec auto-profile-accurate auto-profile-inlining
autolink automatic avoid-store-forwarding avor backslash backtrace basic-block-address-map basic-block-sections=
binutils-version= bit-tests blas-matmul-limit= blocks* borland-extensions bounds-check bracket-depth=* branch-count-reg
branch-target-load-optimize branch-target-load-optimize2 btr-bb-exclusive building-libgcc builtin* c++-abi=
c++-static-destructors c++-static-destructors= caller-saves canonical-system-headers* caret-diagnostics*
caret-diagnostics-max-lines= cf-protection* cf-protection=* cf-runtime-abi= cgl char8_t* check-array-temporaries
check-data-deps check-new* check-pointer-bounds check= checking checking= chkp-check-incomplete-type chkp-check-read
chkp-check-write chkp-first-field-has-own-bounds chkp-flexible-struct-trailing-arrays chkp-instrument-calls
chkp-instrument-marked-only chkp-narrow-bounds chkp-narrow-to-innermost-array chkp-optimize chkp-store-bounds
chkp-treat-zero-dynamic-size-as-infinite chkp-use-fast-string-functions chkp-use-nochk-string-functions
chkp-use-static-bounds chkp-use-static-const-bounds chkp-use-wrappers chkp-zero-input-bounds-for-main cilkplus clangir
coarray= code-hoisting color-diagnostics* combine-stack-adjustments comment-block-commands= common* compare-elim
complete-member-pointers* complex-arithmetic= concepts* concepts-diagnostics-depth= concepts-ts cond-mismatch
conserve-space conserve-stack* constant-array-class= constant-cfstrings constant-dictionary-class=
constant-double-number-class= constant-float-number-class= constant-integer-number-class= constant-nsarray-literals
constant-nsdictionary-literals constant-nsnumber-literals constant-string-class= constexpr-backtrace-limit=*
constexpr-cache-depth=* constexpr-depth=* constexpr-fp-except* constexpr-loop-limit=* constexpr-ops-limit=*
constexpr-steps=* contract-assumption-mode= contract-build-level= contract-checks-outlined contract-continuation-mode=
contract-disable-optimized-checks contract-evaluation-semantic= contract-mode= contract-role= contract-semantic=
contract-strict-declarations= contracts contracts-client-check= contracts-conservative-ipa contracts-definition-check=
convergent-functions convert= coro-aligned-allocation coroutines* coroutines-ts coverage-mcdc cprop-registers
crash-diagnostics* crash-diagnostics= cray-pointer crossjumping cse-follow-jumps cse-skip-blocks
cuda-approx-transcendentals cuda-flush-denormals-to-zero cuda-rdc cuda-short-ptr cx-fortran-rules cx-limited-range*
cx-method= cxx-exceptions* d-lines-as-code d-lines-as-comments data-sections* dbg-cnt= dce debug-default-version=*
debug-info-for-profiling debug-ranges-base-address debug-types-section declone-ctor-dtor declspec* deduce-init-list
default-double-8 default-inline default-integer-8 default-real-8 defer-pop defer-ts define-target-os-macros
delayed-branch delayed-template-parsing delete-dead-exceptions delete-null-pointer-checks* denormal-fp-math= dep-fusion
devirtualize* devirtualize-at-ltrans devirtualize-speculatively diagnostics-absolute-paths* diagnostics-all-candidates*
diagnostics-color* diagnostics-color=* diagnostics-column-origin=* diagnostics-column-unit=* diagnostics-escape-format=*
diagnostics-fixit-info* diagnostics-generate-patch* diagnostics-hotness-threshold=* diagnostics-json-formatting*
diagnostics-minimum-margin-width=* diagnostics-misexpect-tolerance=* diagnostics-parseable-fixits*
diagnostics-path-format=* diagnostics-plain-output* diagnostics-print-source-range-info* diagnostics-show-caret*
diagnostics-show-category=* diagnostics-show-context* diagnostics-show-context=* diagnostics-show-cwe*
diagnostics-show-event-links* diagnostics-show-highlight-colors* diagnostics-show-hotness*
diagnostics-show-inlining-chain diagnostics-show-labels* diagnostics-show-line-numbers* diagnostics-show-location=*
diagnostics-show-nesting* diagnostics-show-nesting-levels* diagnostics-show-nesting-locations*
diagnostics-show-note-include-stack* diagnostics-show-option* diagnostics-show-path-depths* diagnostics-show-rules*
diagnostics-show-template-tree* diagnostics-text-art-charset=* diagnostics-urls=* digraphs direct-access-external-data
disable-block-signature-string discard-value-names dollar-ok dollars-in-identifiers* double-square-bracket-attributes
dse dwarf-directory-asm dwarf-exceptions dwarf2-cfi-asm* dx-rootsignature-define= dx-rootsignature-version=
early-inlining elide-constructors* elide-type eliminate-dwarf2-dups eliminate-unused-debug-symbols
eliminate-unused-debug-types* emit-all-decls emit-class-debug-always emit-compact-unwind-non-canonical
emit-dwarf-unwind= emit-struct-debug-baseonly emit-struct-debug-detailed= emit-struct-debug-reduced emulated-tls*
enable-matrix enable-new-pm-codegen encoding= enforce-eh-specs enum-int-equiv error-limit=* escaping-block-tail-calls
exceptions* excess-precision=* expensive-optimizations* experimental-allow-pointer-field-protection-attr
experimental-call-graph-section experimental-isel experimental-late-parse-attributes experimental-library
experimental-loop-fusion experimental-new-constant-interpreter experimental-new-pass-manager
experimental-pointer-field-protection-abi experimental-pointer-field-protection-tagged
experimental-relative-c++-abi-vtables experimental-sanitize-metadata= experimental-strict-floating-point ext-dce
ext-numeric-literals extend-arguments= extend-variable-liveness extend-variable-liveness=* extended-identifiers
extern-tls-init external-blas external-templates f2c fast-math* fat-lto-objects file-reproducible
fine-grained-bitfield-accesses finite-loops finite-math-only* float-store* fold-mem-offsets fold-simple-inlines
for-scope force-addr force-dwarf-frame force-emit-vtables force-enable-int128 forward-propagate fp-contract=*
fp-eval-method= fp-exception-behavior= fp-int-builtin-inexact fp-model= fpe-trap= free-form free-line-length-
freestanding* friend-injection frontend-optimize fuchsia-api-level= function-cse function-sections*
fuse-ops-with-volatile-access gcse* gcse-after-reload* gcse-las* gcse-lm* gcse-sm* gimple global-isel gnat-encodings=
gnu-inline-asm gnu-keywords* gnu-runtime gnu-tm gnu-unique* gnu89-inline* gnuc-version= gpu-allow-device-init
gpu-approx-transcendentals gpu-default-stream= gpu-defer-diag gpu-exclude-wrong-side-overloads
gpu-flush-denormals-to-zero gpu-inline-threshold= gpu-rdc gpu-sanitize graphite graphite-identity
guess-branch-probability guiding-decls handle-exceptions hardcfr-check-exceptions hardcfr-check-noreturn-calls=
hardcfr-check-returning-calls hardcfr-skip-leaf harden-compares harden-conditional-branches
harden-control-flow-redundancy hardened heinous-gnu-extensions hip-emit-relocatable
hip-fp32-correctly-rounded-divide-sqrt hip-kernel-arg-name hip-new-launch-api hlsl-strict-availability
hoist-adjacent-loads honor-infinites honor-infinities honor-nans honor-std hosted* huge-objects ident* if-conversion
if-conversion2 ignore-exceptions* immediate-escalation implement-inlines implicit-constexpr implicit-inline-templates
implicit-none implicit-templates incremental-extensions indirect-inlining inhibit-size-directive init-character=
init-global-zero init-integer= init-local-zero init-logical= init-real= inline* inline-atomics* inline-functions*
inline-functions-called-once* inline-hint-functions* inline-limit=* inline-max-stacksize=* inline-small-functions*
inline-stringops* inline-stringops=* instrument-function-entry-bare instrument-functions
instrument-functions-after-inlining instrument-functions-exclude-function-list= instrument-functions-once
integer-4-integer-8 integrated-as* integrated-cc1* integrated-objemitter ipa-bit-cp* ipa-cp* ipa-cp-alignment*
ipa-cp-clone* ipa-icf* ipa-icf-functions* ipa-icf-variables* ipa-matrix-reorg* ipa-modref* ipa-profile* ipa-pta*
ipa-pure-const* ipa-ra* ipa-reference* ipa-reference-addressable* ipa-reorder-for-locality* ipa-sra*
ipa-stack-alignment* ipa-strict-aliasing* ipa-struct-reorg* ipa-vrp* ira-algorithm= ira-hoist-pressure ira-loop-pressure
ira-region= ira-share-save-slots ira-share-spill-slots ira-verbose= isolate-erroneous-paths-attribute
isolate-erroneous-paths-dereference ivopts* jmc jump-tables* keep-gc-roots-live keep-inline-dllexport
keep-inline-functions keep-persistent-storage-variables keep-static-consts keep-static-functions labels-ok
large-source-files late-combine-instructions lax-vector-conversions* lax-vector-conversions=* leading-underscore
legacy-pass-manager lifetime-dse* lifetime-dse=* limit-debug-info* limit-function-alignment limited-precision=
link-libatomic live-patching live-patching= live-range-shrinkage loop-block loop-flatten loop-interchange
loop-nest-optimize loop-optimize loop-parallelize-all loop-strip-mine loop-unroll-and-jam lra-remat
macro-backtrace-limit=* malloc-dce malloc-dce= math-errno* matrix-memory-layout= max-array-constructor= max-errors=*
max-identifier-length max-include-depth= max-stack-var-size= max-subrecord-length= max-tokens= max-type-align=
merge-all-constants* merge-constants* merge-debug-strings message-length= min-function-alignment= modulo-sched
modulo-sched-allow-regmoves move-loop-invariants move-loop-stores ms-anonymous-structs ms-compatibility ms-define-stdc
ms-extensions* ms-hotpatch ms-memptr-rep= ms-omit-default-lib ms-runtime-lib= ms-tls-guards ms-volatile msc-version=
mudflap mudflapir mudflapth multiflags name-mangling-version- named-loops nested-functions new-abi new-alignment=
new-infallible new-inheriting-ctors new-ttp-matching next-runtime no-apinotes no-apinotes-modules no-auto-profile
no-branch-probabilities no-callgraph-info no-canon-prefix-map no-compare-debug no-condition-coverage no-coverage-mapping
no-cs-profile-generate no-cxx-modules* no-debug-macro no-directives-only no-dump-fortran-optimized
no-dump-fortran-original no-dump-ipa-clones no-dump-parse-tree no-embed-bitcode no-fixed-form no-fixed-point
no-implicit-module-maps no-implicit-modules* no-intrinsic-modules-path no-keep-system-includes no-knr-functions no-lto*
no-max-type-align no-mem-report no-memory-profile no-minimize-whitespace no-module-file-deps no-module-header
no-module-private no-modulemap-allow-subdirectory-search no-modules* no-modules-check-relocated no-modules-decluse
no-modules-force-validate-user-headers no-modules-reduced-bmi no-modules-search-all no-modules-ts
no-modules-validate-input-files-content no-modules-validate-system-headers no-modules-validate-textual-header-includes
no-no-access-control no-offload no-offload-implicit-host-device-templates no-offload-lto no-offload-uniform-block
no-offload-via-llvm no-openmp-targets no-path-coverage no-pch-codegen no-pch-debuginfo no-pch-deps
no-pch-instantiate-templates no-pch-preprocess no-pch-validate-input-files-content no-plugin
no-prebuilt-implicit-modules no-preprocessed no-profile-abs-path no-profile-arcs no-profile-correction
no-profile-generate no-profile-instr-generate no-profile-instr-use no-profile-partial-training
no-profile-reorder-functions no-profile-sample-accurate no-profile-sample-use no-profile-use no-profile-values
no-record-command-line no-record-gcc-switches no-rewrite-imports no-rewrite-includes no-sanitize-address-vcasan-lib
no-sanitize-blacklist no-sanitize-ignorelist no-save-optimization-record no-stack-usage no-strict-bool=
no-strict-modules-decluse no-swift-version-independent-apinotes no-sycl no-temp-file no-test-coverage no-time-report
no-time-trace no-use-line-directives no-verbose-asm no-vpt no-whole-program non-call-exceptions* nonansi-builtins
nonnull-objects noopenmp-relocatable-target noopenmp-use-tls nothrow-opt noxray-link-deps objc-abi-version= objc-arc
objc-arc-exceptions objc-avoid-heapify-local-blocks objc-call-cxx-cdtors objc-constant-literals
objc-convert-messages-to-runtime-calls objc-direct-precondition-thunk objc-disable-direct-methods-for-testing
objc-encode-cxx-class-template-spec objc-exceptions objc-infer-related-result-type objc-legacy-dispatch
objc-link-runtime objc-msgsend-class-selector-stubs objc-msgsend-selector-stubs objc-nonfragile-abi
objc-nonfragile-abi-version= objc-runtime= objc-sender-dependent-dispatch objc-weak omit-frame-pointer* openacc
openacc-dim= openmp openmp-assume-no-nested-parallelism openmp-assume-no-thread-state
openmp-assume-teams-oversubscription openmp-assume-threads-oversubscription openmp-cuda-blocks-per-sm=
openmp-cuda-force-full-runtime openmp-cuda-mode openmp-cuda-number-of-sm= openmp-cuda-parallel-target-regions
openmp-cuda-teams-reduction-recs-num= openmp-enable-irbuilder openmp-extensions openmp-force-usm openmp-implicit-rpath
openmp-new-driver openmp-offload-mandatory openmp-optimistic-collapse openmp-relocatable-target openmp-simd*
openmp-target-debug openmp-target-debug= openmp-target-jit openmp-target-new-runtime openmp-target-simd-clone
openmp-target-simd-clone= openmp-use-tls openmp-version= openmp= operator-arrow-depth= operator-names*
optimization-record-passes= optimize-crc optimize-register-move optimize-sibling-calls* optimize-strlen optional-diags
pack-derived pack-struct* pack-struct= parse-all-comments partial-inlining* partition-static-data-sections
pascal-strings* patchable-function-entry=* path-coverage-limit= pcc-struct-return peel-loops* peephole peephole2
permissive* permitted-flt-eval-methods= pic* pie* plan9-extensions plt* pointer-tbaa predictive-commoning
preferred-function-alignment= prefetch-loop-arrays* preserve-as-comments pretty-templates printf-return-value profile
protect-parens pseudo-probe-for-profiling ptrauth-auth-traps ptrauth-block-descriptor-pointers ptrauth-calls
ptrauth-elf-got ptrauth-function-pointer-type-discrimination ptrauth-indirect-gotos ptrauth-init-fini
ptrauth-init-fini-address-discrimination ptrauth-intrinsics ptrauth-objc-class-ro ptrauth-objc-interface-sel
ptrauth-objc-isa ptrauth-returns ptrauth-type-info-vtable-pointer-discrimination
ptrauth-vtable-pointer-address-discrimination ptrauth-vtable-pointer-type-discrimination random-seed
randomize-layout-seed= range-check range-for-ext-temps raw-string-literals real-4-real-10 real-4-real-16 real-4-real-8
real-8-real-10 real-8-real-16 real-8-real-4 realloc-lhs reciprocal-math* record-marker= recursive ree reflection
reg-struct-return* register-global-dtors-with-atexit regmove relaxed-template-template-args rename-registers*
reorder-blocks* reorder-blocks-algorithm=* reorder-blocks-and-partition* reorder-functions* repack-arrays report-bug
require-return-statement reroll-loops rerun-cse-after-loop rerun-loop-opt reschedule-modulo-scheduled-loops
retain-comments-from-system-headers ropi rounding-math* rtlib-add-rpath rtlib-defaultlib rtti* rtti-data rwpi
safe-buffer-usage-suggestions sample-profile-use-profi sanitize-address-destructor= sanitize-address-field-padding=
sanitize-address-globals-dead-stripping sanitize-address-outline-instrumentation
sanitize-address-poison-custom-array-cookie sanitize-address-use-after-return sanitize-address-use-after-return=
sanitize-address-use-after-scope sanitize-address-use-odr-indicator sanitize-alloc-token-extended
sanitize-alloc-token-fast-abi sanitize-annotate-debug-info sanitize-annotate-debug-info=
sanitize-cfi-canonical-jump-tables sanitize-cfi-cross-dso sanitize-cfi-icall-experimental-normalize-integers
sanitize-cfi-icall-generalize-pointers sanitize-coverage-stack-depth-callback-min= sanitize-coverage=
sanitize-debug-trap-reasons sanitize-debug-trap-reasons= sanitize-handler-preserve-all-regs sanitize-hwaddress-abi=
sanitize-hwaddress-experimental-aliasing sanitize-ignore-for-ubsan-feature= sanitize-kcfi-arity sanitize-kcfi-hash=
sanitize-link-c++-runtime sanitize-link-runtime sanitize-memory-param-retval sanitize-memory-track-origins
sanitize-memory-track-origins= sanitize-memory-use-after-dtor sanitize-memtag-mode= sanitize-merge sanitize-merge=
sanitize-minimal-runtime sanitize-recover sanitize-recover= sanitize-sections= sanitize-skip-hot-cutoff=
sanitize-stable-abi sanitize-stats sanitize-thread-atomics sanitize-thread-func-entry-exit sanitize-thread-memory-access
sanitize-trap sanitize-trap-loop sanitize-trap= sanitize-type-outline-instrumentation
sanitize-undefined-ignore-overflow-pattern= sanitize-undefined-strip-path-components= sanitize-undefined-trap-on-error
sanitize= sched-critical-path-heuristic sched-dep-count-heuristic sched-group-heuristic sched-interblock
sched-last-insn-heuristic sched-pressure sched-rank-heuristic sched-spec sched-spec-insn-heuristic sched-spec-load
sched-spec-load-dangerous sched-stalled-insns sched-stalled-insns-dep sched-stalled-insns-dep= sched-stalled-insns=
sched-verbose= sched2-use-superblocks sched2-use-traces schedule-fusion schedule-insns* schedule-insns2*
second-underscore section-anchors see seh-exceptions sel-sched-pipelining sel-sched-pipelining-outer-loops
sel-sched-reschedule-pipelined selective-scheduling selective-scheduling2 semantic-interposition*
separate-named-sections set-stack-executable short-enums* short-wchar* show-column* show-overloads=
show-skipped-includes show-source-location shrink-wrap shrink-wrap-separate sign-zero signaling-math signaling-nans*
signed-bitfields signed-char* signed-zeros* simd-cost-model= single-precision-constant* sized-deallocation*
sjlj-exceptions skip-odr-check-in-gmf slp-vectorize* slp-vectorize-aggressive speculatively-call-stored-functions
spell-checking spell-checking-limit= split-dwarf-inlining split-ivs-in-unroller split-loops split-lto-unit
split-machine-functions split-paths split-stack split-wide-types split-wide-types-early spv-extension= spv-target-env=
squangle ssa-backprop ssa-phiopt sso-struct= stack-arrays stack-check* stack-check=* stack-clash-protection* stack-limit
stack-limit-register= stack-limit-symbol= stack-protector* stack-protector-all* stack-protector-explicit*
stack-protector-strong* stack-reuse= stack-size-section standalone-debug* stdarg-opt store-merging strength-reduce*
strict-aliasing* strict-bool strict-enums* strict-flex-arrays* strict-flex-arrays=* strict-float-cast-overflow
strict-overflow* strict-prototype strict-return* strict-volatile-bitfields* strict-vtable-pointers strong-eval-order
strong-eval-order= strub= struct-path-tbaa swift-async-fp= symbol-partition= sync-libcalls tabstop=
template-backtrace-limit=* template-depth=* this-is-variable thread-jumps threadsafe-statics* tls-model=*
toplevel-reorder* tracer track-macro-expansion track-macro-expansion=* trampoline-impl= trampolines trap-function=
trapping-math* trapv* trapv-handler= tree-bit-ccp* tree-builtin-call-dce* tree-ccp* tree-ch* tree-coalesce-inlined-vars*
tree-coalesce-vars* tree-copy-prop* tree-copyrename* tree-cselim* tree-dce* tree-dominator-opts* tree-dse*
tree-forwprop* tree-fre* tree-loop-distribute-patterns* tree-loop-distribution* tree-loop-if-convert*
tree-loop-if-convert-stores* tree-loop-im* tree-loop-ivcanon* tree-loop-linear* tree-loop-optimize* tree-loop-vectorize*
tree-lrs* tree-parallelize-loops* tree-parallelize-loops=* tree-partial-pre* tree-phiprop* tree-pre* tree-pta*
tree-reassoc* tree-salias* tree-scev-cprop* tree-sink* tree-slp-vectorize* tree-slsr* tree-sra* tree-store-ccp*
tree-store-copy-prop* tree-switch-conversion* tree-tail-merge* tree-ter* tree-vect-loop-version* tree-vectorize*
tree-vectorizer-verbose=* tree-vrp* trigraphs* trivial-auto-var-init-max-size= trivial-auto-var-init-stop-after=
trivial-auto-var-init=* unconstrained-commons underscoring unified-lto unique-basic-block-section-names
unique-internal-linkage-names unique-section-names* unique-source-file-identifier= unique-source-file-names
unit-at-a-time unreachable-traps unroll-all-loops* unroll-completely-grow-size unroll-loops* unsafe-loop-optimizations
unsafe-math-optimizations* unsigned-bitfields* unsigned-char* unswitch-loops* unwind-tables* use-cuid= use-cxa-atexit*
use-cxa-get-exception-ptr use-init-array* use-linker-plugin use-lipo= var-tracking* var-tracking-assignments*
var-tracking-assignments-toggle var-tracking-uninit variable-expansion-in-unroller veclib= vect-cost-model
vect-cost-model= vectorize* verify-intermediate-code version-loops-for-strides virtual-function-elimination
visibility-dllexport=* visibility-externs-dllimport=* visibility-externs-nodllstorageclass=*
visibility-from-dllstorageclass* visibility-global-new-delete-hidden* visibility-global-new-delete=*
visibility-inlines-hidden* visibility-inlines-hidden-static-local-var* visibility-ms-compat*
visibility-nodllstorageclass=* visibility=* vtable-gc vtable-thunks vtable-verify= wasm-exceptions* weak web whole-file
whole-program-vtables win-cfg-mechanism= winx64-eh-unwind= winx64-eh-unwindv2= wrapv* wrapv-pointer*
writable-relocated-rdata writable-strings xl-pragma-pack xray-always-emit-customevents xray-always-emit-typedevents
xray-function-groups= xray-function-index xray-ignore-loops xray-instruction-threshold xray-instruction-threshold=
xray-instrument xray-instrumentation-bundle= xray-link-deps xray-modes= xray-selected-function-group= xray-shared xref
zee zero-call-used-regs=* zero-init-padding-bits= zero-initialized-in-bss* zos-extensions zvector
`),
  '-m': names(`
128bit-long-double 16 31 32 3dnow 3dnowa 4 4-100 4-100-nofpu 4-200 4-200-nofpu 4-300 4-300-nofpu 4-340 4-400 4-500
4-nofpu 4a 4a-nofpu 4al 5200 5206e 528x 5307 5407 64 68000 68010 68020 68020-40 68020-60 68030 68040 68060 68302 68332
68851 68881 80387 8bit-idiv 96bit-long-double A6 A7 ARC600 ARC601 ARC700 EA Rcq Rcw abi= abicalls abm abort-on-noreturn
abs= absdata accumulate-args accumulate-outgoing-args address-mode= adjust-lmul-cost ads adx aes
aix-shared-lib-tls-model-opt aix-small-local-dynamic-tls aix-small-local-exec-tls aix-struct-return aix-use-ptrgl aix32
aix64 align- align-branch-boundary= align-branch-targets align-branch= align-call align-data= align-double
align-functions= align-int align-jumps= align-loops= align-natural align-power align-stringops allow-movmisalign altivec
always-hint amdgpu-debugger-abi= amdgpu-expand-waitcnt-profiling amdgpu-ieee amdgpu-precise-memory-op amx-avx512
amx-bf16 amx-complex amx-fp16 amx-fp8 amx-int8 amx-movrs amx-tf32 amx-tile amx-transpose android annotate-align
annotate-tablejump apcs apcs-frame apcs-reentrant apcs-stack-check app-regs appletvos-version-min=
appletvsimulator-version-min= apx-features= apx-inline-asm-use-gpr32 apxf arch= arclinux arclinux_prof argonaut arm
arm64x asm-syntax-unified asm= atomic atomic-libcalls atomic-model= atomics auto-litpools auto-modify-reg
avoid-indexed-addresses avx avx10.1 avx10.1-256 avx10.1-512 avx10.2 avx10.2-256 avx10.2-512 avx2
avx256-split-unaligned-load avx256-split-unaligned-store avx5124fmaps avx5124vnniw avx512bf16 avx512bitalg avx512bmm
avx512bw avx512cd avx512dq avx512er avx512f avx512fp16 avx512ifma avx512pf avx512vbmi avx512vbmi2 avx512vl avx512vnni
avx512vp2intersect avx512vpopcntdq avxifma avxneconvert avxvnni avxvnniint16 avxvnniint8 b backchain barrel-shifter
bbit-peephole be32 be8 big big-endian big-switch bigtable bionic bit-align bit-word bitfield bitops
block-compare-inline-limit= block-compare-inline-loop-limit= block-move-inline-limit= block-ops-unaligned-vsx
block-ops-vector-pair bmi bmi2 board= branch-cost= branch-index branch-likely branch-protection=
branches-within-32B-boundaries bss-plt build-constants bulk-memory bulk-memory-opt bwx c68000 c68020 cabac call-ABI
call-aix call-aixdesc call-eabi call-freebsd call-indirect-overlong call-linux call-ms2sysv-xlogues call-netbsd
call-openbsd call-prologues call-sysv callee-super-interworking caller-copies caller-super-interworking
case-vector-pcrel cbcond cbranch-force-delay-slot cet-switch cf-branch-label-scheme= cfv4e check-zero-division cix cld
cldemote clflushopt clwb clzero cmem cmodel= cmov cmpb cmpccxadd cmse code-density code-density-frame code-object-v3
code-object-version= code-readable= coherent-ldcw compact-branches= compact-casesi compact-imports compat-align-parm
cond-move-float cond-move-int console const16 constant-cfstrings constructor-aliases cpu32 cpu= crbits crc crc32 crypto
csr-check cumode cx16 dalign daz-ftz deb debug debug= debugd default-build-attributes default-visibility-export-mapping=
direct-extern-access direct-move disable-fpregs disable-indexing dispatch-scheduler div div-rem div32 div= divide-breaks
divide-traps divsi3_libfunc= dll dlmzb dmx double-float double= dpfp dpfp-compact dpfp-fast dsp dsp-packa dspr2 dvbf
dynamic-no-pic ea eabi early-cbranchsi early-ldp-fusion early-ra= eb efficient-unaligned-vsx efpu2 el emb embedded-data
enable-experimental-extensions enable-unsafe-fp-math enqcmd esa eva evex512 exception-handling exec-model= execute-only
expand-adddi experimental-mtune-syntax explicit-relocs explicit-relocs= extended-const extern-sdata extra-l32r-costs=
f16c fancy-math-387 fast-indirect-calls faster-structs fdiv fdpic fentry fentry-name= fentry-section= fidoa fix fix-24k
fix-at697f fix-cmse-cve-2021-35465 fix-cortex-a53-835769 fix-cortex-a53-843419 fix-cortex-a57-aes-1742098
fix-cortex-a72-aes-1655431 fix-cortex-m3-ldrd fix-gr712rc fix-r10000 fix-r4000 fix-r4400 fix-r5900 fix-rm7000 fix-sb1
fix-ut699 fix-ut700 fix-vr4120 fix-vr4130 fix4300 fixed-range= flat flip-mips16 flip-thumb flmap float-abi= float-ieee
float-vax float128 float128-convert float128-hardware flush-func= fma fma4 fmaf fmovd force-drap force-indirect-call
force-l32 force-no-pic forced-sw-shadow-stack fp-exceptions fp-in-toc fp-regs fp-ret-in-387 fp-rounding-mode=
fp-trap-mode= fp16 fp16-format= fp32 fp64 fpmath= fprnd fpu fpu= fpxx fract-convert-truncate frame-chain=
frame-header-opt frecipe friz fsca fsgsbase fsmuld fsrra full-toc function-return-mem= function-return-reg=
function-return= fuse-add fuse-add= fused-madd fxsr gas gas-isr-prologues gather gc gen-cell-microcode general-regs-only
gfni ginv glibc global-merge gnu-attribute gp32 gp64 gpopt guard= half-precision hard-dfp hard-div hard-float hard-mul
hard-quad-float harden-sls= hitachi hle hotpatch= hreset htm hvx hvx-ieee-fp hvx-length= hvx-qfloat hvx-qfloat= hvx=
hwdiv= hwmult= iamcu ibt-seal id-shared-library ieee ieee-conformant ieee-fp ieee-rnd-near ieee-with-inexact
ieee128-constant ignore-xcoff-visibility imadd implicit-float implicit-it= incoming-stack-boundary=
incremental-linker-compatible indexed-loads indirect-branch-call= indirect-branch-cs-prefix indirect-branch-jump=
indirect-branch-register indirect-branch-table indirect-branch= indirect-jump= inline-all-stringops inline-atomics
inline-ic_invalidate inline-strcmp inline-stringops-dynamically inline-strlen inline-strncmp insert-sched-nops=
instrument-return= int8 intel-syntax interlink-compressed interlink-mips16 invariant-function-descriptors invpcid
ios-simulator-version-min= ios-version-min= iphoneos-version-min= iphonesimulator-version-min= ips1 ips16 ips2 ips3
ips32 ips32r2 ips32r3 ips32r5 ips32r6 ips3d ips4 ips5 ips64 ips64r2 ips64r3 ips64r5 ips64r6 ipsN irq-ctrl-saved=
isa-spec= isel isize jli-always jump-in-delay kernel kl l lam-bh lam= lamcas large-data large-data-threshold= large-text
lasx late-ldp-fusion ld-seq-sa ldc1-sdc1 libarch= link-builtin-bitcode-postopt linker-opt linker-version= little
little-endian ll64 llsc load-store-pairs local-sdata lock long-calls long-double- long-double-128 long-double-64
long-double-80 long-double= long-jump-table-offsets long-load-store long32 long64 longcall longcalls loongson-ext
loongson-ext2 loongson-mmi low-precision-div low-precision-recip-sqrt low-precision-sqrt lpc-width= lr-for-calls-only
lra lra-priority-compact lra-priority-noncompact lra-priority-none lsx lvi-cfi lvi-hardening lwp lxc1-sxc1 lzcnt mac-24
mac-d16 macos-version-min= macosx-version-min= mad madd4 main-is-OS_task manual-endbr mark-bti-property max
max-inline-memcpy-size= mcount-ra-address mcu mcu= medium-calls memcpy memcpy-strategy= memops memory-latency=
memory-model= memset-strategy= mfcrf mfocrf mfpgpr micromips millicode minimal-toc mips16e2 mitigate-rop mixed-code mma
mmx modulo movbe movcc movdir64b movdiri move-max= movrs mpx mpy-option= ms-bitfields msa mt mul32x16 mul64 mulhw
multcost= multimemory multiple multivalue musl mutable-globals mvcle mvme mwait mwaitx n-flash= nan= needed
neon-for-64bits newlib no-brcc no-bti-at-return-twice no-cond-exec no-constant-cfstrings no-default no-dpfp-lrsr
no-flush-func no-fmv no-interrupts no-mdmx no-mips16 no-mips3d no-movt no-mpy no-neg-immediates no-serialize-volatile
no-stack-guard no-stack-size no-traceback nobitfield nocrc nomacsave nontrapping-fptoint nop-fun-dllimport nop-mcount
noreturn-no-callee-saved-registers norm nortd noshort nosnake nvj nvs odd-spreg omit-leaf-frame-pointer optimize-swaps
order1 order2 ordered oslib= outline outline-atomics override= pa-risc-1-0 pa-risc-1-1 pa-risc-2-0 packed-stack packets
pad-max-prefix-size= padstruct paired-single paired-vector-memops partial-vector-fp-math pascal-strings
pc-relative-literal-loads pc32 pc64 pc80 pclmul pcommit pconfig pcrel pcrel-opt pe-aligned-commons
pic-data-is-text-relative pic-register= pie-copy-relocations pku plt pltseq pmem-wrap-around
pointers-to-nested-functions poke-function-name popc popcnt popcntb popcntd portable-runtime power10 power10-fusion
power10-vector power11 power8-fusion power8-fusion-sign power8-internal power8-vector power9-minmax power9-misc
power9-vector powerpc powerpc-gfxopt powerpc-gpopt powerpc64 prefer-avx128 prefer-vector-width= prefergot
preferred-stack-boundary= prefetchi prefetchwt1 prefixed preserve-args pretend-cmove prfchw print-tune-info printf-kind=
prioritize-restricted-insns= privileged profile-kernel prototype ptr32 ptr64 ptwrite pure-code push-args q-class
qdsp6-compat qpx quad-memory quad-memory-atomic r10k-cache-barrier= raoint rdpid rdpru rdrnd rdseed readonly-in-sdata
recip recip-precision recip= record-mcount record-return red-zone reference-types regnames regparm= relative-jumptables
relax relax-all relax-cmpxchg-loop relax-pic-calls relaxed-atomics relaxed-simd relocatable relocatable-lib renesas
reserve-frame-pointer-reg restrict-it retpoline retpoline-external-thunk rf16 rgf-banked-regs= riscv-attribute rmw
rodata-in-ram rop-protect ror rori rtd rtm rtsc rvv-max-lmul= rvv-vector-bits= sahf save-reg-params save-restore
save-toc-indirect scalar-strict-align scatter sched-costly-dep= sched-epilog sched-groups sched-prolog schedule= scq
scs-reg= sdata sdata= secure-plt sep-data serialize seses sext sfimm sgx sha sha512 shared shared-library-id= shftimm
shlib short short-calls shorten-memrefs shstk sign-ext sign-return-address= sim simd simd128 simd= single-float
single-pic-base size-level= skip-bug skip-rax-setup slow-flash-data sm3 sm4 small-data small-data-limit=
small-data-threshold= small-exec small-text smartmips snake soft-div soft-float soft-mul soft-mult soft-quad-float sp8
space-regs spe speculate-indirect-jumps speculative-load-hardening spfp spfp-compact spfp-fast splat-float-constant
splat-word-constant split-addresses sram-ecc sramecc sse sse2 sse2avx sse3 sse4 sse4.1 sse4.2 sse4a sse5 sseregparm
ssse3 stack-alignment= stack-arg-probe stack-bias stack-guard= stack-probe-size= stack-protector-guard-offset=
stack-protector-guard-record stack-protector-guard-reg= stack-protector-guard-symbol= stack-protector-guard-value-width=
stack-protector-guard= stack-size= stackrealign std-struct-return store-max= strict-X strict-align string
string-compare-inline-limit= stringop-strategy= structure-size-boundary= stv subxc sum-in-toc sve-streaming-vector-bits=
sve-vector-bits= svr4-struct-return swap swape sym32 synci tail-call target-align targetos= tas tbm telephony
text-section-literals tgsplit threads thumb thumb-interwork tiny-stack tls-dialect= tls-direct-seg-refs tls-kernel
tls-size= toc tocdata tocdata= tp-regno= tp= tpcs-frame tpcs-leaf-frame traceback= track-speculation trap-precision=
tsxldtrk tune-ctrl= tune= tvos-simulator-version-min= tvos-version-min= uclibc uintr ultcost= unalign-prob-threshold=
unaligned-access unaligned-doubles unaligned-symbols unicode unimplemented-simd128 uninit-const-in-rodata
unordered-float unroll-only-small-loops unsafe-fp-atomics update user-mode usermode usermsr v5 v55 v60 v62 v65 v66 v67
v67t v68 v69 v71 v71t v73 v75 v79 v81 v8plus vaes veclibabi= vect8-ret-in-mem vector-strict-align
vectorize-with-neon-double vectorize-with-neon-quad verbose-cost-dump vevpu virt vis vis2 vis3 vis4 vis4b volatile-cache
vpclmulqdq vr4130-align vrsave vrsave= vscale-max= vscale-min= vsx vsx-align-128 vsx-timode vx vx-long-double-fma
vzeroupper waitpkg warn-altivec-long warn-dynamicstack warn-framesize= warn-nonportable-cfstrings
watchos-simulator-version-min= watchos-version-min= watchsimulator-version-min= wavefrontsize64 wbnoinvd wide-arithmetic
widekl win32 windows word-relocations x32 x87 xcoff-build-id= xcoff-roptr xgot xl-compat xnack xop xpa xsave xsavec
xsaveopt xsaves xtls xy yellowknife zarch zdcbranch zilsd-strict-align zilsd-word-align zos-ppa1-name zos-target=
zvector
`),
  '-g': names(`
btf call-site-info codeview codeview-ghash coff coff1 coff2 coff3 ctf dwarf* dwarf- dwarf-2* dwarf-3* dwarf-4* dwarf-5*
dwarf-6 dwarf-aranges* dwarf32 dwarf64 key-instructions no-as-loc-support no-as-locview-support no-codeview-command-line
no-column-info* no-describe-dies no-embed-source no-gnu-pubnames no-inline-line-tables no-inline-points
no-internal-reset-location-views no-modules no-pubnames* no-record-command-line no-record-gcc-switches* no-split-dwarf
no-statement-frontiers no-strict-dwarf no-variable-location-views omit-unreferenced-methods prune-btf pulibc
simple-template-names* stabs stabs+ structor-decl-linkage-names template-alias variable-location-views= vms xcoff xcoff+
z z=
`),
}

function names(text: string): KnownNames {
  const entries = text.trim().split(/\s+/)
  return new Map(entries.map((name) => (name.endsWith('*') ? [name.slice(0, -1), 'none'] : [name, undefined])))
}
