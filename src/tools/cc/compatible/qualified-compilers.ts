import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileNeeds } from './options.ts'

/** The client's compiler, as a build uses it. */
export interface CompatibleClient {
  readonly toolchain: Toolchain
  /** The path by which it was invoked. */
  readonly compiler: string
  /** The call's options that select the target and its libraries. */
  readonly targetArgs: readonly string[]
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
}

/** A compiler, and a language that it is called for. */
export interface CompilerUse extends Pick<CompileNeeds, 'language'> {
  readonly client: CompatibleClient
}

/** Knows which compilers of peers make objects that work with the client's. */
export interface QualifiedCompilers {
  /** Whether a peer's compiler is being probed. */
  readonly isProbing?: boolean
  /** Records which compiler a build uses, so that hints can name the version that peers need. */
  noteUse(toolchain: Toolchain, build: string | undefined): void
  /** Those of the client's major version of LLVM that have qualified, even if their peers are off now. Starts to probe the others in the background. */
  qualified(client: CompatibleClient, needs: CompileNeeds): readonly AnnouncedToolchain[]
  /** The same, but if there is none yet, it waits a few seconds for the first probes of peers' compilers. */
  whenQualified(client: CompatibleClient, needs: CompileNeeds): Promise<readonly AnnouncedToolchain[]>
}
