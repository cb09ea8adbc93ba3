import { majorVersion, type Toolchain, type VersionScheme } from '../../../toolchain/toolchain.ts'

/** Whether an announced compiler is a clang. */
export function isClang({ version }: { readonly version: string }): boolean {
  return version.startsWith('clang ')
}

/** Reads the scheme from what `clang -v` prints. */
export function versionSchemeOf(text: string): VersionScheme {
  const line = /^.*clang version .*/m.exec(text)?.[0] ?? ''
  if (/[/:](?:swiftlang|apple)\/llvm-project/.test(line)) return 'swift'
  return /^Apple |\(clang-\d/.test(line) ? 'apple' : 'llvm'
}

/** The major version of LLVM that a clang is based on. Undefined for gcc, and if it is not known. */
export function llvmMajorOf(toolchain: Pick<Toolchain, 'version' | 'versionScheme'>): number | undefined {
  const { version, versionScheme } = toolchain
  if (versionScheme === 'apple') return APPLE_TO_LLVM.get(version)
  // Swift's toolchains use one number for several versions of LLVM.
  return versionScheme === 'llvm' ? majorVersion(toolchain) : undefined
}

/**
 * Apple's clang does not report its version of LLVM, and the numbers follow no rule, so a new one has to be added here.
 * See https://en.wikipedia.org/wiki/Xcode#Toolchain_versions.
 */
const APPLE_TO_LLVM: ReadonlyMap<string, number> = new Map([
  ['clang 13.1.6', 13], // Xcode 13.3 and 13.4
  ['clang 14.0.0', 14], // Xcode 14.0 to 14.2
  ['clang 14.0.3', 15], // Xcode 14.3
  ['clang 15.0.0', 16], // Xcode 15
  ['clang 16.0.0', 17], // Xcode 16.0 to 16.2
  ['clang 17.0.0', 19], // Xcode 16.3 to 26.3
  ['clang 21.0.0', 21], // Xcode 26.4 to 27
])
