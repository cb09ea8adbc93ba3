// Generated from the definitions in src/tools by scripts/write-tool-programs.ts.
// biome-ignore format: generated
export const TOOL_PROGRAMS = {
  "cc": {"names":["cc","gcc","c++","g++","clang","clang++"],"isCompiler":true,"startedBy":[]},
  "clang-tidy": {"names":["clang-tidy"],"isCompiler":false,"startedBy":[]},
  "rustc": {"names":["rustc","clippy-driver"],"isCompiler":true,"startedBy":["cargo","rustup","build-script-build","build-script-main"]},
}
// biome-ignore format: generated
export const GUESSED_EXTENSIONS = new Set(["c","cc","cp","cpp","cxx","c++","C","CPP","i","ii","m","mm","M","mi","mii","S","sx","s","cppm","ccm","cxxm","c++m"])
