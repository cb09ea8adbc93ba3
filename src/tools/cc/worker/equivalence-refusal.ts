import type { TreeFile } from '../../../action/input-tree.ts'
import type { RequestedTree } from '../../../contract/worker-rules.ts'
import type { CompileRequest, WorkerRefusal } from '../../../protocols/compile.ts'
import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { gccMarkerFile } from './gcc-markers.ts'

/**
 * Why an equivalent toolchain refuses a compile that it would do for its own platform: the object would differ from the
 * client's, or nothing has shown that it would not.
 */
export function equivalentToolchainRefusal(
  { args, input }: CompileRequest,
  { family }: Pick<Toolchain, 'family'>,
  { files, folders }: RequestedTree,
): WorkerRefusal | undefined {
  if (args.some((arg) => OTHER_TARGET.test(arg) || OBJECTIVE_C.test(arg) || MODULES.test(arg)))
    return 'arguments-refused'
  // Under fast math, clang before 19 flushes denormals only if it finds the target's crtfastmath.o, which this machine may lack.
  if (family === 'clang' && args.some((arg) => FAST_MATH.test(arg))) return 'arguments-refused'
  if (input.kind === 'tree') {
    // clang finds C++ headers through a gcc installation, which the tree must name. gcc would use its own headers.
    const isCxx = isCxxDriver(input.compiler) || args.some((arg) => CXX.test(arg))
    const isFound =
      !isCxx || (folders.some((folder) => gccMarkerFile(folder)) && !args.some((arg) => MULTILIB.test(arg)))
    return family === 'clang' && isFound && !files.some(isOfTarget) ? undefined : 'tree-refused'
  }
  // Preprocessed source gives other debug information. This refusal makes the client compile locally without blame.
  const isAffected = family === 'clang' || args.includes('-fpreprocessed')
  return isAffected && args.some((arg) => DEBUG_INFO.test(arg)) ? 'inexact' : undefined
}

const OTHER_TARGET = /^--?target\b|^-arch$|^--sysroot|^-isysroot|^--gcc-toolchain|^-[fg]record-/
/** The equivalence probes cover only C and C++. */
const OBJECTIVE_C = /^(?:-x)?objective-c|\.(?:mm?|M|mii?)$/
/** A compiled module interface is valid only for the build of the compiler that wrote it. */
const MODULES = /^-fmodule-|^--precompile$/
const FAST_MATH = /^-(?:Ofast|ffast-math|funsafe-math-optimizations|ffp-model=fast)$/
const CXX = /^(?:-xc\+\+|c\+\+)|\.(?:cc|cp|cpp|cxx|c\+\+|C|CPP|ii)$/
/** A multilib gcc is shown with its default variant only. */
const MULTILIB = /^-m(?:16|32|64|x32|abi=.*)$/
const DEBUG_INFO = /^-g(?!0$|db0$)/

/** Whether a header lies in `/usr/aarch64-linux-gnu`, where clang looks only if it has a gcc for that target. */
function isOfTarget({ path }: Pick<TreeFile, 'path'>): boolean {
  return /^\/usr\/(?:local\/)?[^/]*-[^/]*-/.test(path)
}
