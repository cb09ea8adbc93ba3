/* Generated from the definitions in src/tools by scripts/write-tool-programs.ts. */
#define C_COMPILER_NAMES {"cc", "gcc", "c++", "g++", "clang", "clang++", NULL}
#define OTHER_COMPILER_NAMES {"rustc", "clippy-driver", NULL}
