/* Generated from the definitions in src/tools by scripts/write-tool-programs.ts. */
#define C_COMPILER_NAMES {"cc", "gcc", "c++", "g++", "clang", "clang++", NULL}
#define OTHER_COMPILER_NAMES {"rustc", "clippy-driver", NULL}
#define ARCHITECTURES {"aarch64", "alpha", "amd64", "arc", "arm", "avr", "bpf", "csky", "hexagon", "hppa", "i386", "i486", "i586", "i686", "ia64", "loongarch", "m68k", "microblaze", "mips", "msp430", "nios2", "or1k", "powerpc", "ppc", "riscv", "s390", "s390x", "sh", "sparc", "thumb", "wasm", "x86_64", "xtensa", NULL}
