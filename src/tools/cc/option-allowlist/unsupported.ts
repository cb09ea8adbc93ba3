import type { OptionRow } from './option.ts'

const WITH_SEPARATE_VALUE = `
--CLASSPATH --assert --bootclasspath --classpath --define-macro --dyld-prefix --encoding --extdirs --for-linker
--force-link --imacros --include --include-directory --include-directory-after --include-prefix --include-with-prefix
--include-with-prefix-after --include-with-prefix-before --language --library-directory --mhwdiv
--no-system-header-prefix --output-class-directory --prefix --resource --rtlib --std --stdlib --system-header-prefix
--undefine-macro -Xmicrosoft-visualc-tools-root -Xmicrosoft-visualc-tools-version -Xmicrosoft-windows-sdk-root
-Xmicrosoft-windows-sdk-version -Xmicrosoft-windows-sys-root -Zlinker-input -alias_list -allowable_client -arch_only
-arcmt-migrate-report-output -client_name -exported_symbols_list -fnew-alignment -force_load -hlsl-entry
-iapinotes-modules -image_base -init -interface-stub-version= -multiply_defined -multiply_defined_unused -pagezero_size
-read_only_relocs -reexport_framework -reexport_library -rpath -seg1addr -seg_addr_table -seg_addr_table_filename
-segs_read_only_addr -segs_read_write_addr -sub_library -sub_umbrella -umbrella -undefined -unexported_symbols_list
-vfsoverlay -weak_framework -weak_library -weak_reference_mismatches
-fexperimental-openacc-macro-override -ftrapv-handler -lazy_framework -lazy_library --embed-directory --output-pch
-Xoffload-compiler
`

const OTHERS = `
--compile-std-module --embed-directory= -fbuilding-libga68 -finline-intrinsics -fno-inline-intrinsics
--CLASSPATH= --all-warnings --amdgpu-arch-tool= --ansi --assemble --assert= --bootclasspath= --classpath= --comments
--comments-in-macros --compile --constant-cfstrings --cuda-compile-host-device --cuda-device-only --cuda-feature=
--cuda-gpu-arch= --cuda-host-only --cuda-include-ptx= --cuda-noopt-device-debug --cuda-path-ignore-env --cuda-path=
--debug --debug= --define-macro= --dependencies --dump= --dxv-path= --dyld-prefix= --embed-dir=
--emit-extension-symbol-graphs --emit-static-lib --encoding= --extdirs= --extra-warnings --extract-api-ignores=
--for-linker= --force-link= --gpu-bundle-output --gpu-instrument-lib= --gpu-max-threads-per-block=
--gpu-use-aux-triple-only --hip-device-lib-path= --hip-device-lib= --hip-link --hip-path= --hip-version=
--hipspv-pass-plugin= --hipstdpar --hipstdpar-interpose-alloc --hipstdpar-path= --hipstdpar-prim-path=
--hipstdpar-thrust-path= --imacros= --include-barrier --include-directory-after= --include-directory= --include-prefix=
--include-with-prefix-after= --include-with-prefix-before= --include-with-prefix= --include= --language= --libclc-lib=
--libomptarget-amdgcn-bc-path= --libomptarget-amdgpu-bc-path= --libomptarget-nvptx-bc-path=
--libomptarget-spirv-bc-path= --library-directory= --mhwdiv= --migrate --multi-lib-config= --no-cuda-gpu-arch=
--no-cuda-include-ptx= --no-cuda-noopt-device-debug --no-cuda-version-check --no-gpu-bundle-output --no-line-commands
--no-offload-add-rpath --no-offload-arch= --no-offload-compress --no-offload-inc --no-offload-new-driver --no-offloadlib
--no-pedantic --no-standard-includes --no-standard-libraries --no-system-header-prefix= --no-undefined --no-warnings
--no-wasm-opt --nvptx-arch-tool= --optimize --optimize= --output-class-directory= --output-pch= --pedantic-errors --pipe
--prefix= --preprocess --pretty-sgf --product-name= --profile --ptxas-path= --relocatable-pch --resource=
--rocm-device-lib-path= --rocm-path= --rsp-quoting= --save-stats --save-stats= --shared --signed-char --static --stdlib=
--sycl-link --symbol-graph-dir= --system-header-prefix= --trace-includes --traditional-cpp --trigraphs --undefine-macro=
--unsigned-char --user-dependencies --verify-debug-info --vfsoverlay --via-file-asm --warn- --warn-= --wasm-opt
--write-dependencies --write-user-dependencies -A -A- -AI -K -Mach -Mmodules -Mno-modules -Ob0 -Ob1 -Ob2 -Od -Oi -Oi-
-Ot -Ox -Oy -Oy- -Q -R -RTC -V -X -Xclangas -Xclangas= -Xcompiler -Xoffload-linker -Xparser -Xthinlto-distributor= -Z
-Z-Xlinker-no-demangle -Z-reserved-lib-cckext -Z-reserved-lib-stdc++ -Z7 -ZI -ZW -Za -Ze -Zg -Zi -Zl -Zm -Zo -Zo- -Zp
-Zs -all_load -analyze- -arch_errors_fatal -arcmt-migrate-emit-errors -await -cl-denorms-are-zero -cl-ext=
-cl-fast-relaxed-math -cl-finite-math-only -cl-fp32-correctly-rounded-divide-sqrt -cl-kernel-arg-info -cl-mad-enable
-cl-no-signed-zeros -cl-no-stdinc -cl-opt-disable -cl-single-precision-constant -cl-std= -cl-strict-aliasing
-cl-uniform-work-group-size -cl-unsafe-math-optimizations -clangir-disable-passes -clangir-disable-verifier -combine
-cpp-precomp -cpp= -cuid= -emit-cir -emit-merged-ifs -emit-symbol-graph -errorReport -exportHeader -extract-api
-fallow-leading-underscore -fbuilding-libgfortran -fbuilding-libphobos-tests -fexperimental-openacc-macro-override=
-ffunction-attribute-list -fgnu -findirect-virtual-calls -finline-limit -flat_namespace -fno-function-attribute-list
-fno-gnu -fno-inline-limit -fno-module-maps -fno-printf -fno-profile-generate-sampling -fno-profile-reusedist
-fno-regs-graph -fno-ripa -fno-spec-constr-count -fno-tls-model -fno-tree-vectorizer-verbose -fobjc-atdefs
-fobjc-new-property -force_cpusubtype_ALL -force_flat_namespace -fpre-include= -fprintf -fregs-graph -fripa
-fspec-constr-count -fterminated-vtables -ftls-model -ftree-vectorizer-verbose -gant -gno- -gtoggle
-hlsl-all-resources-bound -ignore-pch -imultilib -index-header-map -inline-asm= -keep_private_externs -mfix-and-continue
-multi_module -no-hip-rt -no-integrated-cpp -no-pedantic -no-pthread -no-use-spirv-backend
-no_dead_strip_inits_and_terms -nocudainc -nocudalib -nodriverkitlib -nofixprebinding -nogpuinc -nogpulib -nogpulibc
-nohipwrapperinc -nomultidefs -noprebind -noprofilelib -noseglinkedit -pass-exit-codes -prebind
-prebind_all_twolevel_modules -preload -private_bundle -quiet -reexport-l -regcall4 -relocatable-pch -res-may-alias
-rewrite-legacy-objc -rewrite-objc -save-stats -save-stats= -sectalign -sectcreate -sectobjectsymbols -sectorder
-segaddr -segcreate -seglinkedit -segprot -segs_read_ -single_module -startfiles -static-openmp -std-default= -stdlib
-sycl-std= -traditional -twolevel_namespace -twolevel_namespace_hints -use-spirv-backend -utf-8 -validator-version
-verify-pch -version -via-file-asm -weak-l -whatsloaded -why_load -whyload -y
--cstdlib= --no-xcselect --precompile-reduced-bmi --spirv-val-path= --ssaf-compilation-unit-id=
--ssaf-extract-summaries= --ssaf-include-local-entities --ssaf-list-extractors --ssaf-list-formats
--ssaf-tu-summary-file= -clangir-enable-idiom-recognizer -clangir-lib-opt -clangir-lib-opt= -fcrash-diagnostics-tar=
-fdebug-record-sysroot -fno-debug-record-sysroot -fno-modules-driver -fno-openmp-target-fast -fopenmp-target-fast
-nolibsycl -stdlib=
`

/**
 * Options of gcc or clang that are left to the local compiler on purpose. Most are for GPUs, other languages or Apple's
 * linker. The rest are rare spellings, such as `--debug` for `-g`, of options that other code looks for by name.
 */
export const UNSUPPORTED_OPTIONS: readonly OptionRow[] = [
  { next: WITH_SEPARATE_VALUE, local: 'unknown-option' },
  { none: OTHERS, local: 'unknown-option' },
]
