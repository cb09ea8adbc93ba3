import type { AnnouncedToolchain } from '../../protocols/announcement.ts'
import { majorVersion } from '../../toolchain/toolchain.ts'

/** Whether an announced compiler is a clang. */
export function isClang({ version }: { readonly version: string }): boolean {
  return version.startsWith('clang ')
}

/** The major version of LLVM for which a node offers this compiler as a compatible one. Undefined if it does not. */
export function offeredLlvmMajor(toolchain: AnnouncedToolchain): number | undefined {
  const { llvmMajor, compilesPartitions, target } = toolchain
  if (llvmMajor !== undefined) return llvmMajor === 0 ? undefined : llvmMajor
  // Version 0.3 announces no `llvmMajor`. Its equivalent compilers lack `compilesPartitions`, and on a Mac the number may be Apple's.
  return isClang(toolchain) && compilesPartitions && !target.includes('-apple-') ? majorVersion(toolchain) : undefined
}
