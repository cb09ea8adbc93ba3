import { commandTable } from './command-table.ts'

/** What builds are used to say: each of these options must stay on the list of those that travel. */
export const BUILD_ROWS = commandTable(`
  redis                    | gcc clang | -pedantic -std=c11 -Wall -W -Wno-missing-field-initializers -O3 -g -ggdb -fno-omit-frame-pointer -flto=auto -c a.c | remote a.o
  CPython                  | gcc | -fno-strict-overflow -fwrapv -fno-semantic-interposition -fvisibility=hidden -fuse-linker-plugin -ffat-lto-objects -flto-partition=none -fno-reorder-blocks-and-partition -c a.c | remote a.o
  Qt                       | g++ clang++ | -pipe -fPIC -fvisibility=hidden -fvisibility-inlines-hidden -fno-exceptions -ffunction-sections -Wsuggest-override -fcf-protection=full -mshstk -mno-direct-extern-access -c a.cpp | remote a.o language=c++
  Boost                    | g++ clang++ | -ftemplate-depth-255 -ftemplate-depth=900 -fno-inline -finline-functions -fabi-version=0 -fconstexpr-depth=512 -c a.cpp | remote a.o language=c++
  Debian                   | gcc clang | -O2 -ffile-prefix-map=/w=. -flto=auto -ffat-lto-objects -fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security -fcf-protection -mbranch-protection=standard -c a.c | remote a.o
  Fedora                   | gcc | -O2 -fexceptions -Wp,-U_FORTIFY_SOURCE,-D_FORTIFY_SOURCE=3 -fasynchronous-unwind-tables -m64 -march=x86-64-v2 -mtune=generic -mno-omit-leaf-frame-pointer -c a.c | remote a.o
  OpenSSF                  | gcc clang | -ftrivial-auto-var-init=zero -fzero-init-padding-bits=all -fstrict-flex-arrays=3 -fno-delete-null-pointer-checks -fhardened -fzero-call-used-regs=used-gpr -c a.c | remote a.o
  Linux                    | gcc | -std=gnu11 -fshort-wchar -funsigned-char -fno-common -fno-PIE -fno-strict-aliasing -mno-sse -mno-mmx -mno-80387 -mno-red-zone -mcmodel=kernel -mpreferred-stack-boundary=3 -mskip-rax-setup -falign-jumps=1 -fmin-function-alignment=16 -c a.c | remote a.o
  Linux, and more          | gcc | -mindirect-branch=thunk-extern -mindirect-branch-register -mindirect-branch-cs-prefix -mfunction-return=thunk-extern -fno-jump-tables -mharden-sls=all -fpatchable-function-entry=16,16 -fno-allow-store-data-races -fconserve-stack -c a.c | remote a.o
  Linux, traced            | gcc | -pg -mrecord-mcount -mfentry -femit-struct-debug-baseonly -fno-var-tracking -fno-partial-inlining -fno-ipa-cp-clone -fno-stack-clash-protection -fsanitize-coverage=trace-pc --param asan-stack=1 -mabi=lp64 -mgeneral-regs-only -c a.c | remote a.o
  Linux, by clang          | clang | --target=x86_64-linux-gnu -fintegrated-as -Werror=unknown-warning-option -mretpoline-external-thunk -mstack-alignment=8 -fsanitize=kcfi -fsplit-lto-unit -fvisibility=hidden -fexperimental-late-parse-attributes -c a.c | remote a.o
  Rust's crates            | gcc clang | -O3 -ffunction-sections -fdata-sections -fPIC -gdwarf-4 -fno-omit-frame-pointer -m64 -c a.c | remote a.o
  Chromium                 | clang++ | -fno-ident --param=ssp-buffer-size=4 -fcolor-diagnostics -fmerge-all-constants -fno-math-errno -fcomplete-member-pointers -ffp-contract=off -ffile-compilation-dir=. -msse3 -gsimple-template-names -gdwarf-aranges -fno-aligned-new -Wno-#warnings -c a.cc | remote a.o language=c++
  Android                  | clang | -target aarch64-linux-android31 -mfix-cortex-a53-835769 -fdebug-info-for-profiling -fdebug-default-version=5 -fno-emulated-tls -fmacro-backtrace-limit=0 -faddrsig -fdiagnostics-absolute-paths -c a.c | remote a.o
  macOS                    | clang | -mmacosx-version-min=10.9 -fmessage-length=0 -fpascal-strings -fasm-blocks -fstrict-aliasing -fobjc-arc -fconstant-cfstrings -gfull -mlinker-version=450 -c a.c | remote a.o
  boards                   | gcc | -mcpu=cortex-m4 -mthumb -mfpu=fpv4-sp-d16 -mfloat-abi=hard -mno-unaligned-access -ffreestanding -fsingle-precision-constant -fstack-usage -fno-threadsafe-statics -c a.c | remote a.o extra=a.su
  other machines           | gcc | -march=rv64gc -mabi=lp64d -mrelax -mcpu=power9 -maltivec -mvsx -mlong-double-128 -mzarch -mbackchain -mips32r2 -c a.c | remote a.o
  debug info, but for parts | gcc | -g -gno-record-gcc-switches -gno-statement-frontiers -gno-variable-location-views -gz=zlib -c a.c | remote a.o
  a register of its own    | gcc clang | -ffixed-x18 -fcall-saved-x18 -fno-builtin-memcpy -c a.c | remote a.o
`)
