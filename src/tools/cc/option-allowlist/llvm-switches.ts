/** LLVM's switches and enumeration values that only affect code generation. Written by scripts/write-llvm-switches.ts. */
export const LLVM_SWITCHES: ReadonlySet<string> = new Set(
  `
aarch64-authenticated-lr-check-method=high-bits-notbi aarch64-authenticated-lr-check-method=load
aarch64-authenticated-lr-check-method=none aarch64-authenticated-lr-check-method=xpac
aarch64-authenticated-lr-check-method=xpac-hint aarch64-code-layout-opt-enable=cmp-csel
aarch64-code-layout-opt-enable=fcmp-fcsel aarch64-disable-multivector-spill-fill aarch64-early-ifcvt
aarch64-elf-ldtls-generation aarch64-enable-atomic-cfg-tidy aarch64-enable-branch-relax aarch64-enable-branch-targets
aarch64-enable-ccmp aarch64-enable-collect-loh aarch64-enable-compress-jump-tables aarch64-enable-cond-br-tune
aarch64-enable-condopt aarch64-enable-copy-propagation aarch64-enable-copyelim aarch64-enable-dead-defs
aarch64-enable-early-ifcvt aarch64-enable-ext-to-tbl aarch64-enable-falkor-hwpf-fix aarch64-enable-gep-opt
aarch64-enable-gisel-ldst-postlegal aarch64-enable-gisel-ldst-prelegal aarch64-enable-gisel-sve
aarch64-enable-global-merge aarch64-enable-ldst-opt aarch64-enable-loop-data-prefetch aarch64-enable-mcr
aarch64-enable-mgather-combine aarch64-enable-nonlazybind aarch64-enable-pipeliner aarch64-enable-promote-const
aarch64-enable-simd-scalar aarch64-enable-sink-fold aarch64-enable-stp-suppress aarch64-enable-subreg-liveness-tracking
aarch64-enable-sve-intrinsic-opts aarch64-lfi-guard-elim aarch64-load-store-renaming aarch64-lower-to-sme-routines
aarch64-macho-enable-nonlazybind aarch64-neon-syntax=apple aarch64-neon-syntax=generic aarch64-new-sme-abi
aarch64-order-frame-objects aarch64-postlegalizer-consecutive-memops aarch64-ptrauth-auth-checks=poison
aarch64-ptrauth-auth-checks=trap aarch64-redzone aarch64-select-opt aarch64-simd-scalar-force-all aarch64-slh-loads
aarch64-split-sve-objects aarch64-srlt-mitigate-sr2r aarch64-stack-hazard-in-non-streaming aarch64-use-aa
aarch64-use-featcpa-codegen aarch64-use-mops aarch64-use-tbi acc-reassoc adce-remove-control-flow adce-remove-loops
addr-sink-combine-base-gv addr-sink-combine-base-offs addr-sink-combine-base-reg addr-sink-combine-scaled-reg
addr-sink-new-phis addr-sink-new-select addr-sink-using-gep addrsig aggregate-extracted-args aggressive-ext-opt
aggressive-machine-cse aix-ssp-tb-bit align-neon-spills alloc-token-cover-replaceable-new alloc-token-extended
alloc-token-fast-abi allow-arm-wlsloops allow-incomplete-ir allow-unroll-and-jam always-rename-promoted-locals
append-content-hash-outlined-name apply-ext-tsp-for-size arc-contract-use-objc-claim-rv arm-add-build-attributes
arm-adjust-jump-tables arm-assume-itcm-bankconflict arm-assume-misaligned-load-store arm-atomic-cfg-tidy arm-default-it
arm-disable-omit-dls arm-enable-merge-loopenddec arm-enable-subreg-liveness arm-force-fast-isel arm-global-merge
arm-implicit-it=always arm-implicit-it=arm arm-implicit-it=never arm-implicit-it=thumb arm-load-store-opt
arm-loloops-disable-tailpred arm-memtransfer-tploop=allow arm-memtransfer-tploop=force-disabled
arm-memtransfer-tploop=force-enabled arm-no-restrict-it arm-promote-constant arm-restrict-it arm-set-lr-predicate
arm-synthesize-thumb-1-tbb arm-use-mulops arm64ec-generate-thunks arm64ec-lower-direct-to-indirect
asan-constructor-kind=global asan-constructor-kind=none asan-destructor-kind=global asan-destructor-kind=none
asan-detect-invalid-pointer-cmp asan-detect-invalid-pointer-pair asan-detect-invalid-pointer-sub
asan-force-dynamic-shadow asan-globals asan-globals-live-support asan-guard-against-version-mismatch
asan-initialization-order asan-instrument-atomics asan-instrument-byval asan-instrument-dynamic-allocas
asan-instrument-reads asan-kernel asan-kernel-mem-intrinsic-prefix asan-opt asan-opt-globals asan-opt-same-temp
asan-opt-stack asan-optimize-callbacks asan-recover asan-redzone-byval-args asan-skip-promotable-allocas asan-stack
asan-stack-dynamic-alloca asan-use-after-return=always asan-use-after-return=never asan-use-after-return=runtime
asan-use-after-scope asan-use-private-alias asan-use-stack-safety asan-with-comdat asan-with-ifunc
asan-with-ifunc-suppress-remat assume-preserve-all atomic-counter-update-promoted atomic-first-counter
attributor-allow-deep-wrappers attributor-allow-shallow-wrappers attributor-annotate-decl-cs
attributor-assume-closed-world attributor-enable-call-site-specific-deduction attributor-enable=all
attributor-enable=full attributor-enable=light attributor-enable=module attributor-enable=module-light
attributor-enable=none attributor-manifest-internal attributor-simplify-all-loads avail-extern-to-local
avoid-speculation basic-aa-recphi basic-aa-separate-storage basic-block-section-match-infer bounds-checking-single-trap
bounds-checking-unique-traps bpf-allows-libcalls bpf-disable-avoid-speculation bpf-disable-serialize-icmp
bpf-disable-trap-unreachable bpf-expand-memcpy-in-order branch-fold-placement branch-folder-hoist-common-code
branch-folder-reorder-blocks branch-on-poison-as-ub branch-relax-asm-large canonicalize-icmp-predicates-to-unsigned
cfg-raw-weights cgp-icmp-eq2icmp-st cgp-optimize-phi-types cgp-split-large-offset-gep cgp-type-promotion-merge
check-early-avail cmp-branch-loads-pull-up code-model=kernel code-model=large code-model=medium code-model=small
code-model=tiny combiner-disabled combiner-global-alias-analysis combiner-reduce-load-op-store-width
combiner-reduce-load-op-store-width-force-narrowing-profitable combiner-shrink-load-replace-store-with-store
combiner-split-load-index combiner-store-merging combiner-topological-sorting combiner-use-tbaa
combiner-vector-fcopysign-extend-round commgep-const commgep-inv commgep-speculate compress-srci=none compress-srci=zlib
compute-dead conditional-counter-update consider-local-interval-cost constant-loads-to-imm consthoist-gep
consthoist-with-block-frequency cost-kind=code-size cost-kind=latency cost-kind=size-latency cost-kind=throughput
costmodel-reduxcost crel da-delinearize data-sections ddg-pi-blocks ddg-simplify demote-catchswitch-only
denormal-fp-math-f32=ieee denormal-fp-math-f32=positive-zero denormal-fp-math-f32=preserve-sign denormal-fp-math=ieee
denormal-fp-math=positive-zero denormal-fp-math=preserve-sign devirtualize-speculatively dfa-early-exit-heuristic
dfa-hazard-rec dfsan-add-global-name-suffix dfsan-combine-offset-labels-on-gep dfsan-combine-pointer-labels-on-load
dfsan-combine-pointer-labels-on-store dfsan-conditional-callbacks dfsan-event-callbacks dfsan-ignore-personality-routine
dfsan-preserve-alignment dfsan-reaches-function-callbacks dfsan-track-select-control-flow disable-2addr-hack
disable-a15-sd-optimization disable-adv-copy-opt disable-advanced-peeling disable-arm-loloops disable-arm-parallel-dsp
disable-atexit-based-global-dtor-lowering disable-auto-paired-vec-st disable-basic-aa disable-bitcode-version-upgrade
disable-block-placement disable-bpf-core-optimization disable-bpf-peephole disable-branch-fold disable-bswap
disable-cfi-fixup disable-cgdata-for-merging disable-cgp disable-cgp-branch-opts disable-cgp-delete-phis
disable-cgp-ext-ld-promotion disable-cgp-gc-opts disable-cgp-select2branch disable-cgp-store-extract
disable-check-noreturn-call disable-chr disable-cleanups disable-complex-addr-modes disable-const64
disable-constant-hoisting disable-copyprop disable-dfa-sched disable-early-ifcvt disable-early-taildup
disable-expand-reductions disable-fp-call-folding disable-gep-const-evaluation disable-global-outlining disable-gotol
disable-gotox disable-handle-qfp disable-hcp disable-hexagon-amodeopt disable-hexagon-cfgopt
disable-hexagon-check-bundles disable-hexagon-dealloc-ret disable-hexagon-hwloops disable-hexagon-loop-align
disable-hexagon-misched disable-hexagon-nv-schedule disable-hexagon-opt-ext-to-64 disable-hexagon-optszext
disable-hexagon-peephole disable-hexagon-pnotp disable-hexagon-volatile-memcpy disable-hlv
disable-hoisting-to-hotter-blocks=none disable-hsdr disable-i2p-p2i-opt disable-icp disable-ifcvt-diamond
disable-ifcvt-forked-diamond disable-ifcvt-simple disable-ifcvt-simple-false disable-ifcvt-triangle
disable-ifcvt-triangle-false disable-ifcvt-triangle-false-rev disable-ifcvt-triangle-rev disable-inlined-alloca-merging
disable-interleaved-load-combine disable-lanai-mem-alu-combiner disable-last-run-tracking disable-ldsx
disable-libcalls-shrinkwrap disable-licm-promotion disable-load-acq-store-rel disable-load-widen
disable-loop-idiom-vectorize-all disable-loop-idiom-vectorize-bytecmp disable-loop-idiom-vectorize-find-first-byte
disable-loop-level-heuristics disable-lsr disable-machine-cse disable-machine-dce disable-machine-licm
disable-machine-sink disable-mask disable-memcpy-idiom disable-memmove-idiom disable-memop-opt
disable-merge-into-combines disable-mergeicmps disable-mips-delay-filler disable-mips-df-backward-search
disable-mips-df-forward-search disable-mips-df-succbb-search disable-movsx disable-mr-partial-inlining
disable-nofree-inference disable-non-allocatable-phys-copy-opt disable-nounwind-inference disable-nvjump
disable-p10-store-forward disable-packetizer disable-partial-inlining disable-partial-libcall-inlining disable-peephole
disable-phi-elim-edge-splitting disable-polly-legality disable-post-ra disable-postra-machine-licm
disable-postra-machine-sink disable-ppc-cmp-opt disable-ppc-constant-hoisting disable-ppc-ctrloop-analysis
disable-ppc-ctrloops disable-ppc-ilp-pref disable-ppc-innermost-loop-align32 disable-ppc-instr-form-prep
disable-ppc-peephole disable-ppc-preinc disable-ppc-sched-addi-load disable-ppc-sco disable-ppc-unaligned
disable-ppc-vsx-fma-mutation disable-ppc-vsx-swap-removal disable-preheader-prot disable-preinline
disable-promote-alloca-to-lds disable-promote-alloca-to-vector disable-pull-up disable-qfp-opt disable-qfp-opt-mul
disable-replace-with-vec-lib disable-riscv-zilsd-opt disable-sched-cycles disable-sched-hazard disable-sched-height
disable-sched-live-uses disable-sched-physreg-join disable-sched-reg-pressure disable-sched-stalls disable-sched-vrcycle
disable-sdiv-smod disable-select-optimize disable-separate-const-offset-from-gep disable-shifter-op
disable-sparc-delay-filler disable-sparc-leaf-proc disable-spill-fusing disable-spill-hoist disable-ssc
disable-store-widen disable-storeimm disable-strictnode-mutation disable-tail-calls disable-tail-duplicate
disable-thinlto-funcattrs disable-type-promotion disable-vecdbl-nv-stores disable-vector-combine
disable-wasm-fallthrough-return-opt disable-whole-program-visibility disable-x86-domain-reassignment disable-x86-lea-opt
do-comdat-renaming do-counter-promotion dse-optimize-memoryssa dual-jump-in-pull-up dwarf-extended-loc=Default
dwarf-extended-loc=Disable dwarf-extended-loc=Enable dwarf-inlined-strings=Default dwarf-inlined-strings=Disable
dwarf-linkage-names=Abstract dwarf-linkage-names=All dwarf-linkage-names=Default dwarf-op-convert=Default
dwarf-op-convert=Disable dwarf-op-convert=Enable dwarf-sections-as-references=Default
dwarf-sections-as-references=Disable dwarf-sections-as-references=Enable dwarf-use-key-instructions
eagerly-invalidate-analyses early-live-intervals eif-no-loop-exit elide-all-zero-branch-weights emit-bb-hash
emit-compact-unwind-non-canonical emit-dwarf-unwind=always emit-dwarf-unwind=default emit-dwarf-unwind=no-compact-unwind
emit-gnuas-syntax-on-zos emit-jump-table-sizes-section emulated-tls enable-aa-sched-mi enable-aarch64-lsr-cost-opt
enable-aarch64-or-like-select enable-aarch64-sme-peephole-opt enable-acc-forwarding enable-alu-forwarding
enable-andcmp-sinking enable-arm-3-addr-conv enable-arm-gisel-bigendian enable-arm-maskedgatscat enable-arm-maskedldst
enable-bb-peel-pull-up enable-branch-hint enable-bsb-sched enable-chr enable-cold-section enable-complex-deinterleaving
enable-cond-stores-vec enable-constraint-elimination enable-cse-in-irtranslator enable-cse-in-legalizer enable-cur-sched
enable-deferred-spilling enable-dependent-pull-up enable-detailed-function-properties enable-devirtualize-speculatively
enable-dfa-jump-thread enable-double-float-shrink enable-dse-initializes-attr-improvement
enable-dse-partial-overwrite-tracking enable-dse-partial-store-merging enable-early-exit-vectorization
enable-early-exit-vectorization-with-side-effects enable-early-ifcvt-data-dependent enable-emscripten-cxx-exceptions
enable-emscripten-sjlj enable-epilogue-vectorization enable-ext-tsp-block-placement enable-falkor-hwpf-unroll-fix
enable-fixedwidth-autovec-in-streaming-mode enable-fs-discriminator enable-function-specialization
enable-gc-empty-basic-blocks enable-gen-insn enable-global-analyses enable-global-merge enable-global-merge-func
enable-gvn-hoist enable-gvn-memdep enable-gvn-memoryssa enable-gvn-sink enable-heap-to-stack-conversion
enable-hexagon-br-prob enable-hexagon-sdnode-sched enable-histogram-loop-vectorization enable-if-conversion
enable-implicit-null-checks enable-ind-var-reg-heur enable-infer-alignment-pass enable-instrumentor
enable-interleaved-mem-accesses enable-ipra enable-jump-table-to-switch enable-knowledge-retention
enable-legalize-types-checking enable-linkonceodr-ir-outlining enable-linkonceodr-outlining enable-load-in-loop-pre
enable-load-pre enable-loadstore-runtime-interleave enable-local-pull-up enable-local-reassign enable-loop-distribute
enable-loop-flatten enable-loop-header-duplication enable-loop-header-duplication-at-minsize
enable-loop-simplifycfg-term-folding enable-loop-versioning-licm enable-loopinterchange enable-lsr-phielim
enable-lto-internalization enable-machine-outliner enable-machine-outliner=always enable-machine-outliner=never
enable-masked-interleaved-mem-accesses enable-matrix enable-mem-access-versioning enable-memcpy-dag-opt
enable-memcpyopt-without-libcalls enable-merge-functions enable-mergeicmps enable-misched enable-module-inliner
enable-mssa-in-legacy-loop-sink enable-mssa-in-loop-sink enable-mve-interleave enable-newgvn enable-no-infs-fp-math
enable-no-nans-fp-math enable-no-rerun-simplification-pipeline enable-no-signed-zeros-fp-math enable-no-trapping-fp-math
enable-noalias-to-md-conversion enable-nonnull-arg-prop enable-nontrivial-unswitch enable-npm-O3-nontrivial-unswitch
enable-npm-synthetic-counts enable-objc-arc-opts enable-partial-inlining enable-patchpoint-liveness
enable-peeling-for-iv enable-phi-of-ops enable-pipeliner enable-pipeliner-opt-size enable-poison-arg-attr-prop
enable-poison-reuse-guard enable-polly-aligned enable-post-misched enable-postra-xqf-check enable-ppc-branch-coalesce
enable-ppc-extra-toc-reg-deps enable-ppc-gen-scalar-mass enable-ppc-prefetching enable-pre enable-rem-conv
enable-riscv-or-like-select enable-scalable-autovec-in-streaming-mode enable-scalar-pre enable-scoped-noalias
enable-selectiondag-sp enable-shrink-wrap enable-shrink-wrap-region-split enable-sign-dependent-rounding-fp-math
enable-simple-loop-unswitch enable-single-byte-coverage enable-speculative-pull-up enable-spill-copy-elim
enable-split-backedge-in-load-pre enable-split-loopiv-heuristic enable-stackovf-sanitizer enable-store-refinement
enable-subreg-liveness enable-tail-merge enable-tbaa enable-tc-latency-sched enable-unroll-and-jam enable-unsafe-fp-math
enable-unsafe-globalsmodref-alias-results enable-unswitch-cost-multiplier enable-vfe enable-wide-lane-mask
enable-x86-scalar-amx enable-xqf-gen epilogue-tail-folding-policy=dont-fold-tail
epilogue-tail-folding-policy=prefer-fold-tail exception-model=arm exception-model=default exception-model=dwarf
exception-model=sjlj exception-model=wasm exception-model=wineh exhaustive-register-search expand-all-fp-mlx
expand-variadics-override=disable expand-variadics-override=lowering expand-variadics-override=optimize
expand-variadics-override=unspecified expose-ppc-andi-glue-bug ext-tsp-enable-chain-split-along-jumps
extra-vectorizer-passes extract-blocks-erase-funcs extract-needand extract-nosr0 fast-isel fatal-warnings fdpic
ffast-math fixup-allow-gcptr-in-csr fixup-byte-word-insts fixup-scs-enable-copy-propagation fixup-scs-extend-slot-size
float-abi=default float-abi=hard float-abi=soft force-chr force-fast-cluster force-function-specialization
force-fuse-matrix force-hardware-loop-guard force-hardware-loop-phi force-hardware-loops force-hvx-float
force-legal-indexing force-loop-cold-block force-mips-long-branch force-nested-hardware-loop force-noop-hazards
force-ordered-reductions force-partial-aliasing-vectorization force-precise-rotation-cost force-specialization
force-split-store force-streaming force-streaming-compatible force-tail-folding-style=data
force-tail-folding-style=data-and-control force-tail-folding-style=data-and-control-without-rt-check
force-tail-folding-style=data-with-evl force-tail-folding-style=data-without-lane-mask force-tail-folding-style=none
force-widen-divrem-via-masked-intrinsic force-widen-divrem-via-safe-divisor forget-scev-loop-unroll forward-switch-cond
fp-contract=fast fp-contract=off fp-contract=on frame-pointer=all frame-pointer=non-leaf frame-pointer=none
freeze-loop-unswitch-cond fs-no-final-discrim func-specialization-on-address funcspec-for-literal-constant
funcspec-on-address function-sections function-specialization-for-literal-constant fuse-matrix fuse-matrix-use-loops
gc-empty-basic-blocks gcov-atomic-counter generate-arange-section generate-type-units generic-sched
global-merge-all-const global-merge-group-by-use global-merge-ignore-single-use global-merge-on-const
global-merge-on-external global-merging-skip-no-params greedy-reverse-local-assignment gsframe
guard-widening-widen-branch-guards gvn-add-phi-translation hash-based-counter-split hexagon-add-build-attributes
hexagon-aggressive-rdf-copy hexagon-align-loads hexagon-allow-scatter-gather-hvx hexagon-autohvx hexagon-bit
hexagon-cext hexagon-check-bank-conflict hexagon-commgep hexagon-copy-hoist hexagon-disable-args-min-alignment
hexagon-eif hexagon-emit-jt-text hexagon-emit-jump-tables hexagon-emit-lookup-tables hexagon-emit-lut-text
hexagon-enable-branch-prediction hexagon-expand-condsets hexagon-extract hexagon-fp-elim hexagon-fp-fast-convert
hexagon-gen-pred hexagon-handle-qfloat hexagon-hwloop-preheader hexagon-initial-cfg-cleanup hexagon-insert
hexagon-instsimplify hexagon-isel-su hexagon-long-calls hexagon-loop-prefetch hexagon-loop-resched hexagon-masked-vmem
hexagon-mcr hexagon-mem-abs hexagon-mux hexagon-noopt hexagon-opt-spill hexagon-opt-vextract hexagon-packetize-volatiles
hexagon-pred-calls hexagon-qfloat-mode=ieee hexagon-qfloat-mode=legacy hexagon-qfloat-mode=lossy
hexagon-qfloat-mode=strict-ieee hexagon-rdf-track-reserved hexagon-sched-inline-asm hexagon-shrink-frame
hexagon-statics-in-small-data hexagon-subreg-liveness hexagon-tfr-cleanup hexagon-vector-combine hexbit-bitsplit
hexbit-extract hexbit-keep-tied hints-allow-reordering hoist-cheap-insts hoist-common-insts hoist-const-loads
hoist-const-stores hoist-loads-stores-with-cond-faulting hoist-runtime-checks homogeneous-prolog-epilog hot-cold-split
hot-cold-static-analysis hsdr-no-mem hsdr-split-all hvc-va hvc-va-full-stores hvc-vi hwasan-all-globals
hwasan-experimental-use-page-aliases hwasan-generate-tags-with-calls hwasan-globals hwasan-inline-all-checks
hwasan-instrument-atomics hwasan-instrument-byval hwasan-instrument-landing-pads hwasan-instrument-mem-intrinsics
hwasan-instrument-personality-functions hwasan-instrument-reads hwasan-instrument-stack hwasan-instrument-with-calls
hwasan-kernel hwasan-kernel-mem-intrinsic-prefix hwasan-mapping-offset-dynamic=global
hwasan-mapping-offset-dynamic=ifunc hwasan-mapping-offset-dynamic=tls hwasan-record-stack-history
hwasan-record-stack-history=instr hwasan-record-stack-history=libcall hwasan-record-stack-history=none hwasan-recover
hwasan-static-linking hwasan-strict-use-after-scope hwasan-uar-retag-to-zero hwasan-use-after-scope
hwasan-use-short-granules hwasan-use-stack-safety hwasan-with-frame-record hwasan-with-ifunc hwasan-with-tls
hwloop-spec-preheader icp-allow-candidate-skip icp-allow-decls icp-allow-hot-only icp-call-only icp-invoke-only icp-lto
ifcvt-branch-fold ignore-bb-reg-pressure ignore-redundant-instrumentation ignore-tti-inline-compatible
improved-fs-discriminator indvars-post-increment-ranges indvars-predicate-loop-traps indvars-predicate-loops
indvars-widen-indvars inline-all-viable-calls inline-caller-superset-nobuiltin inline-cost-full inline-deferral
inline-enable-cost-benefit-analysis inline-enable-priority-order inline-priority-mode=cost
inline-priority-mode=cost-benefit inline-priority-mode=ml inline-priority-mode=size insert-all0 insert-const insert-has0
instcombine-code-sinking instcombine-negator-enabled interleave-loops interleave-small-loop-scalar-reduction
intrinsic-cost-strategy=instruction-cost intrinsic-cost-strategy=intrinsic-cost
intrinsic-cost-strategy=type-based-intrinsic-cost ir-outliner irce-allow-narrow-latch irce-allow-unsigned-latch
irce-skip-profitability-checks isel-rebalance-addr iterative-counter-promotion join-globalcopies join-liveintervals
join-splitedges jump-threading-freeze-select-cond jumptable-in-function-section keep-loops laa-speculate-unit-stride
lanai-nop-delay-filler lfi-enable-rewriter licm-control-flow-hoisting licm-force-thread-model-single
limited-coverage-experimental line-info-inlined-at loongarch-annotate-tablejump loongarch-check-zero-division
loongarch-disable-cvt-to-d-suffix loongarch-disable-reloc-sched loongarch-disable-sextw-removal
loongarch-enable-dead-defs loongarch-enable-loop-data-prefetch loongarch-enable-merge-offset loongarch-enable-sink-fold
loongarch-materialize-float-imm=0 loongarch-materialize-float-imm=2 loongarch-materialize-float-imm=3
loongarch-materialize-float-imm=4 loongarch-materialize-float-imm=5 loongarch-materialize-float-imm=6
loongarch-no-aliases loongarch-use-aa loop-deletion-enable-symbolic-execution loop-distribute-non-if-convertible
loop-flatten-assume-no-overflow loop-flatten-version-loops loop-flatten-widen-iv loop-fusion-dependence-analysis=all
loop-fusion-dependence-analysis=da loop-fusion-dependence-analysis=scev loop-idiom-force-memset-pattern-intrinsic
loop-idiom-vectorize-style=masked loop-idiom-vectorize-style=predicated loop-interchange-profitabilities=cache
loop-interchange-profitabilities=ignore loop-interchange-profitabilities=instorder
loop-interchange-profitabilities=vectorize loop-interchange-reduction-to-mem loop-predication-enable-count-down-loop
loop-predication-enable-iv-truncation loop-predication-insert-assumes-of-predicated-guards-conditions
loop-predication-predicate-widenable-branches-to-deopt loop-predication-skip-profitability-checks loop-rotate-multi
loop-version-annotate-no-alias lower-interleaved-accesses lowertypetests-avoid-reuse lsr-drop-scaled-reg-for-vscale
lsr-drop-solution lsr-enable-vscale-immediates lsr-exp-narrow lsr-filter-same-scaled-reg lsr-insns-cost
lsr-preferred-addressing-mode=all lsr-preferred-addressing-mode=none lsr-preferred-addressing-mode=postindexed
lsr-preferred-addressing-mode=preindexed lsr-term-fold lto-discard-value-names lto-keep-symbol-copies
lv-strided-pointer-ivs lvi-per-pred-ranges m68k-register-prefix-optional m68k-use-base-pointer machine-sink-bfi
machine-sink-split mandatory-inlining-first mark-data-regions matrix-allow-contract matrix-default-layout=column-major
matrix-default-layout=row-major mcabac mcp-use-is-copy-instr meabi=4 meabi=5 meabi=default meabi=gnu mem-loc-frag-fill
membedded-data mergefunc-use-aliases merror-missing-parenthesis merror-noncontigious-register mextern-sdata mfix4300
mfs-split-ehcode mgpopt mhvx mhvx-ieee-fp mhvx=v60 mhvx=v62 mhvx=v65 mhvx=v66 mhvx=v67 mhvx=v68 mhvx=v69 mhvx=v71
mhvx=v73 mhvx=v75 mhvx=v79 mhvx=v81 mhwmult=16bit mhwmult=32bit mhwmult=f5series mhwmult=none
minimize-addr-in-v5=Default minimize-addr-in-v5=Disabled minimize-addr-in-v5=Expressions minimize-addr-in-v5=Form
minimize-addr-in-v5=Ranges mips-align-constant-islands mips-compact-branches=always mips-compact-branches=never
mips-compact-branches=optimal mips-erase-gp-opnd mips-fix-global-base-reg mips-jalr-reloc mips-load-target-from-got
mips-round-section-sizes mips-tail-calls mips16-constant-islands mips16-dont-expand-cond-pseudo mips16-hard-float
mir-vreg-namer-use-stable-hash misched-bottomup misched-cluster misched-fusion misched-postra
misched-postra-direction=bidirectional misched-postra-direction=bottomup misched-postra-direction=topdown
misched-prera-direction=bidirectional misched-prera-direction=bottomup misched-prera-direction=topdown
misched-regpressure misched-topdown misched=converge misched=default misched=gcn-ilp misched=gcn-minreg misched=ilpmax
misched=ilpmin misched=ppc-postra misched=ppc-prera mlocal-sdata mno-check-zero-division mno-compound mno-fixup mno-hvx
mno-ldc1-sdc1 mno-pairing mno-sort-sda module-inline-enable-priority-order msan-check-constant-shadow msan-eager-checks
msan-handle-asm-conservative msan-handle-icmp msan-handle-icmp-exact msan-handle-lifetime-intrinsics msan-kernel
msan-poison-stack msan-poison-stack-with-call msan-poison-undef msan-poison-undef-vectors msan-precise-disjoint-or
msan-with-comdat msp430-branch-select mul-constant-optimization mv5 mv55 mv60 mv62 mv65 mv66 mv67 mv67t mv68 mv69 mv71
mv71t mv73 mv75 mv79 mv81 mwarn-missing-parenthesis mwarn-noncontigious-register mwarn-sign-mismatch new-reg-bank-select
no-deprecated-warn no-discriminators no-kernel-info-end-lto no-phi-elim-live-out-early-exit no-stack-coloring
no-stack-slot-sharing no-trap-after-noreturn no-type-check no-warn no-x86-call-frame-opt no-xray-index
nozero-initialized-in-bss nsan-check-loads nsan-check-ret nsan-check-stores nsan-instrument-fcmp old-thumb2-ifcvt
only-nonnested-memmove-idiom opaque-pointers openmp-deduce-icv-values openmp-ir-builder-optimistic-attributes
openmp-opt-disable openmp-opt-disable-barrier-elimination openmp-opt-disable-deglobalization openmp-opt-disable-folding
openmp-opt-disable-internalization openmp-opt-disable-spmdization openmp-opt-disable-state-machine-rewrite
openmp-opt-enable-merging openmp-opt-inline-device optimize-existing-hot-cold-new optimize-hot-cold-new
optimize-nobuiltin-hot-cold-new-new optimize-non-fmv-callers outliner-leaf-descendants overwrite-existing-weights
pbqp-coalescing perform-thinlto phi-elim-split-all-critical-edges pi-force-live-exit-outline pi-mark-coldcc
pick-merged-source-locations pipeliner-experimental-cg pipeliner-mve-cg pipeliner-prune-deps
pipeliner-prune-loop-carried pipeliner-register-pressure pipeliner-swap-branch-targets-mve polly polly-2nd-level-tiling
polly-allow-dereference-of-all-function-parameters polly-allow-differing-element-types polly-allow-error-blocks
polly-allow-modref-calls polly-allow-nonaffine polly-allow-nonaffine-branches polly-allow-nonaffine-loops
polly-allow-unsigned-operations polly-analyze-read-only-scalars polly-annotate-metadata-vectorize
polly-ast-detect-parallel polly-ast-use-context polly-check-parallel polly-check-vectorizable polly-code-generation=ast
polly-code-generation=full polly-code-generation=none polly-codegen-generate-expressions polly-codegen-perf-monitoring
polly-delicm-compute-known polly-delicm-overapproximate-writes polly-delicm-partial-writes polly-delinearize
polly-dependences-analysis-level=access-wise polly-dependences-analysis-level=reference-wise
polly-dependences-analysis-level=statement-wise polly-dependences-analysis-type=memory-based
polly-dependences-analysis-type=value-based polly-dependences-use-reductions polly-detect-full-functions
polly-detect-keep-going polly-detect-reductions polly-detect-track-failures polly-disable-multiplicative-reductions
polly-enable-delicm polly-enable-mse polly-enable-optree polly-enable-polyhedralinfo polly-enable-prune-unprofitable
polly-enable-simplify polly-ignore-aliasing polly-ignore-inbounds polly-ignore-integer-wrapping
polly-ignore-parameter-bounds polly-invariant-load-hoisting polly-loopfusion-greedy polly-matmul-opt
polly-omp-backend=GNU polly-omp-backend=LLVM polly-only-scop-detection polly-optimizer=isl polly-optimizer=none
polly-optree-analyze-known polly-optree-normalize-phi polly-overflow-tracking=always polly-overflow-tracking=never
polly-overflow-tracking=request polly-parallel polly-parallel-force polly-pattern-matching-based-opts
polly-position=before-vectorizer polly-position=early polly-postopts polly-pragma-based-opts
polly-pragma-ignore-depcheck polly-precise-fold-accesses polly-precise-inbounds polly-process-unprofitable
polly-register-tiling polly-reschedule polly-run-dce polly-run-inliner polly-scheduling=dynamic polly-scheduling=guided
polly-scheduling=runtime polly-scheduling=static polly-stmt-granularity=bb polly-stmt-granularity=scalar-indep
polly-stmt-granularity=store polly-target=cpu polly-tc-opt polly-tiling polly-unprofitable-scalar-accs
polly-use-llvm-names polly-use-runtime-alias-checks polly-vectorizer=none polly-vectorizer=polly
polly-vectorizer=stripmine post-RA-scheduler post-pull-up-opt ppc-always-use-base-pointer ppc-convert-rr-to-ri
ppc-disable-non-volatile-cr ppc-eliminate-signext ppc-eliminate-zeroext ppc-enable-coldcc ppc-enable-gpr-to-vsr-spills
ppc-enable-pe-vector-spills ppc-enable-pipeliner ppc-evl ppc-fma-rp-reduction ppc-formprep-chain-commoning
ppc-formprep-prefer-update ppc-formprep-update-nonconst-inc ppc-gen-isel ppc-gep-opt ppc-global-merge ppc-gpr-icmps=all
ppc-gpr-icmps=i32 ppc-gpr-icmps=i64 ppc-gpr-icmps=none ppc-gpr-icmps=nonextin ppc-gpr-icmps=sext ppc-gpr-icmps=sexti32
ppc-gpr-icmps=sexti64 ppc-gpr-icmps=zext ppc-gpr-icmps=zexti32 ppc-gpr-icmps=zexti64 ppc-late-peephole
ppc-lsr-no-insns-cost ppc-machine-combiner ppc-merge-string-pool ppc-old-latency-calc ppc-opt-conditional-trap
ppc-pcrel-linker-opt ppc-postra-bias-addi ppc-pwr9-evl ppc-quadword-atomics ppc-reg-to-imm-fixed-point
ppc-stack-ptr-caller-preserved ppc-tls-opt ppc-track-subreg-liveness ppc-use-absolute-jumptables ppc-use-base-pointer
ppc-use-bit-perm-rewriter ppc-use-branch-hint ppc-vec-mask-cost pre-RA-sched=default pre-RA-sched=fast
pre-RA-sched=linearize pre-RA-sched=list-burr pre-RA-sched=list-hybrid pre-RA-sched=list-ilp pre-RA-sched=source
prefer-inloop-reductions prefer-no-csel prefer-predicate-over-epilogue=predicate-dont-vectorize
prefer-predicate-over-epilogue=predicate-else-scalar-epilogue prefer-predicate-over-epilogue=scalar-epilogue
prefer-predicated-reduction-select prepare-for-thinlto preserve-alignment-assumptions-during-inlining
preserve-bc-uselistorder preserve-ll-uselistorder prevent-compound-separation prevent-duplex-separation
profcheck-disable-metadata-fixes propagate-attrs protect-from-escaped-allocas rafast-ignore-missing-defs rdf-opt
reassoc-shl-addi-add reassociate-use-cse-local rebalance-only-imbal rebalance-only-opt regalloc=basic regalloc=default
regalloc=greedy regalloc=pbqp regbankselect-fast regbankselect-greedy relax-elf-relocations relax-nv-checks
relocation-model=dynamic-no-pic relocation-model=pic relocation-model=ropi relocation-model=ropi-rwpi
relocation-model=static remat-pic-stub-load rename-only-inst replexitval=always replexitval=cheap replexitval=never
replexitval=noharduse replexitval=unusedindvarinloop reroll-loops restrict-statepoint-remat reverse-csr-restore-seq
riscv-abi-attributes riscv-add-build-attributes riscv-align-rvc riscv-asm-relax-branches riscv-disable-cost-per-use
riscv-disable-frm-insert-opt riscv-disable-insert-vsetvl-phi-opt riscv-disable-regalloc-hints
riscv-disable-sextw-removal riscv-disable-strip-w-suffix riscv-disable-using-constant-pool-for-large-ints
riscv-disable-vector-mask-mutation riscv-emit-x8-as-fp riscv-enable-cfi-instr-inserter riscv-enable-copy-propagation
riscv-enable-copyelim riscv-enable-dead-defs riscv-enable-global-merge riscv-enable-loop-data-prefetch
riscv-enable-machine-combiner riscv-enable-p-ext-simd-codegen riscv-enable-pipeliner riscv-enable-sink-fold
riscv-insert-vsetvli-whole-vector-register-move-valid-vtype riscv-lower-form-vw-w-with-splat
riscv-misched-load-clustering riscv-no-aliases riscv-prefer-whole-register-move riscv-rvv-regalloc=basic
riscv-rvv-regalloc=fast riscv-rvv-regalloc=greedy riscv-select-opt riscv-uleb128-reloc riscv-use-aa
riscv-use-rematerializable-movimm riscv-vsetvl-after-rvv-regalloc rs4gc-allow-statepoint-with-no-deopt-info
rs4gc-clobber-non-live rs4gc-remat-derived-at-uses runtime-counter-relocation safe-stack-coloring safe-stack-layout
safestack-use-pointer-address sanitizer-coverage-control-flow sanitizer-coverage-drop-ctors
sanitizer-coverage-inline-8bit-counters sanitizer-coverage-inline-bool-flag sanitizer-coverage-pc-table
sanitizer-coverage-prune-blocks sanitizer-early-opt-ep sanitizer-metadata-atomics sanitizer-metadata-covered
sanitizer-metadata-nosanitize-attr sanitizer-metadata-uar sanitizer-metadata-weak-callbacks sbvec-allow-non-pow2
scalable-vectorization=always scalable-vectorization=off scalable-vectorization=on scalable-vectorization=preferred
scalar-evolution-finite-loop scalar-evolution-use-context-for-no-wrap-flag-strenghening
scalar-evolution-use-expensive-range-sharpening scalarize-load-store scalarize-variable-insert-extract
sched-model-force-enable-intervals sched-preds-closer sched-retval-optimization scheditins schedmodel
schedule-ppc-vsx-fma-mutation-early simple-loop-unswitch-guards simple-loop-unswitch-inject-invariant-conditions
simplifycfg-hoist-common simplifycfg-hoist-cond-stores simplifycfg-hoist-loads-with-cond-faulting
simplifycfg-hoist-stores-with-cond-faulting simplifycfg-merge-compatible-invokes simplifycfg-merge-cond-stores
simplifycfg-merge-cond-stores-aggressively simplifycfg-require-and-preserve-domtree simplifycfg-sink-common
single-complex-packet single-float-packet sink-common-insts sink-insts-to-avoid-spills skip-mips-long-branch
skip-ret-exit-block slot1-store-slot0-load slp-copyable-elements slp-enable-masked-stores slp-enable-strided-stores
slp-inst-count-check slp-non-vectorizables-as-reductions slp-optimize-identity-hor-reduction-ops
slp-per-lane-gather-scale slp-postprocess-stores-operands slp-revec slp-skip-early-profitability-check
slp-split-alternate-instructions slp-vectorize-hor slp-vectorize-hor-store slp-vectorize-non-power-of-2
sparc-enable-branch-relax sparc-reserve-app-registers spec-exec-only-if-divergent-target speculate-loads-on-pull-up
speculate-non-pred-insn speculate-one-expensive-inst speculate-unpredictables speculative-counter-promotion-to-loop
split-spill-mode=default split-spill-mode=size split-spill-mode=speed spp-all-backedges spp-no-backedge spp-no-call
spp-no-entry spp-split-backedge sroa-skip-mem2reg sroa-strict-inbounds stack-safety-run stack-size-section
stack-symbol-ordering stack-tagging-first-slot-opt stack-tagging-merge-init stack-tagging-merge-settag
stack-tagging-record-stack-history=instr stack-tagging-record-stack-history=none stack-tagging-unchecked-ld-st=always
stack-tagging-unchecked-ld-st=never stack-tagging-unchecked-ld-st=safe stack-tagging-use-stack-safety
stackcoloring-lifetime-start-on-first-use stackrealign store-to-load-forwarding-conflict-detection strict-dwarf
structurizecfg-relaxed-uniform-regions structurizecfg-skip-uniform-regions supports-hot-cold-new
sve-prefer-fixed-over-scalable-if-equal sve-use-scalar-inc-vl swift-async-fp=always swift-async-fp=auto
swift-async-fp=never switch-range-to-icmp switch-to-lookup system-headers-coverage systemz-machine-combiner
systemz-subreg-liveness tail-dup-placement tail-folding-policy=dont-fold-tail tail-folding-policy=must-fold-tail
tail-folding-policy=prefer-fold-tail tail-predication=disabled tail-predication=enabled
tail-predication=enabled-no-reductions tail-predication=force-enabled tail-predication=force-enabled-no-reductions
tailcallopt terminal-rule thread-model=posix thread-model=single tls-load-hoist translator-compatibility-mode
trap-unreachable tre-disable-entrycount-recompute treat-scalable-fixed-error-as-warning trim-var-locs
tsan-distinguish-volatile tsan-handle-cxx-exceptions tsan-instrument-atomics tsan-instrument-func-entry-exit
tsan-instrument-memintrinsics tsan-instrument-memory-accesses tsan-omit-by-pointer-capturing
twoaddr-analyze-revcopy-tied twoaddr-reschedule type-based-intrinsic-cost tysan-outline-instrumentation
tysan-writes-always-set-type ubsan-guard-checks ubsan-unique-traps unique-basic-block-section-names unique-section-names
unroll-add-parallel-reductions unroll-allow-loop-nests-peeling unroll-allow-partial unroll-allow-peeling
unroll-allow-remainder unroll-remainder unroll-revisit-child-loops unroll-runtime unroll-runtime-epilog
unroll-runtime-multi-exit unroll-runtime-other-exit-predictable update-pseudo-probe update-return-attrs
use-cfl-aa-in-codegen=anders use-cfl-aa-in-codegen=both use-cfl-aa-in-codegen=none use-cfl-aa-in-codegen=steens
use-cfl-aa=anders use-cfl-aa=both use-cfl-aa=none use-cfl-aa=steens use-ctors use-dereferenceable-at-point-semantics
use-gpu-divergence-analysis use-gvn-after-vectorization use-iterative-bfi-inference use-leb128-directives
use-lir-code-size-heurs use-mbpi use-newer-candidate use-noalias-intrinsic-during-inlining
use-registers-for-deopt-values use-registers-for-gc-values-in-landing-pad use-riscv-mips-ccmov
use-riscv-mips-load-store-pairs use-segment-set-for-physregs use-tbaa-in-sched-mi use-undef vec-extabi
vector-library=AMDLIBM vector-library=Accelerate vector-library=ArmPL vector-library=Darwin_libsystem_m
vector-library=LIBMVEC-X86 vector-library=MASSV vector-library=SVML vector-library=none vector-library=sleefgnuabi
vectorize-loops vectorize-slp vectorize-use-legacy-cost-model vectorizer-consider-reg-pressure
vectorizer-maximize-bandwidth vectorizer-maximize-bandwidth-for-vector-calls warn-on-bundle-size
wasm-disable-fix-irreducible-control-flow-pass wasm-enable-eh wasm-enable-sjlj whole-program-visibility
wholeprogramdevirt-check wholeprogramdevirt-check=fallback wholeprogramdevirt-check=none wholeprogramdevirt-check=trap
wholeprogramdevirt-keep-unreachable-function widen-global-strings window-sched=force window-sched=off window-sched=on
x86-and-imm-shrink x86-asm-syntax=att x86-asm-syntax=intel x86-branches-within-32B-boundaries
x86-bypass-prefetch-instructions x86-cmov-converter x86-cmov-converter-force-all x86-cmov-converter-force-mem-operand
x86-disable-avoid-SFB x86-disable-regalloc-hints-for-ndd x86-early-ifcvt x86-enable-apx-for-relocation
x86-experimental-lvi-inline-asm-hardening x86-experimental-unordered-atomic-isel x86-indirect-branch-tracking
x86-lvi-load-no-cbranch x86-machine-combiner x86-pad-for-align x86-pad-for-branch-align x86-promote-anyext-load
x86-relax-relocations x86-seses-enable-without-lvi-cfi x86-seses-omit-branch-lfences x86-seses-one-lfence-per-bb
x86-seses-only-lfence-non-const x86-slh-fence-call-and-ret x86-slh-indirect x86-slh-ip x86-slh-lfence x86-slh-loads
x86-slh-post-load x86-speculative-load-hardening x86-sse2avx x86-tile-ra x86-use-base-pointer x86-use-fsrm-for-memcpy
x86-use-vzeroupper x86-widen-shift
`
    .trim()
    .split(/\s+/),
)
