import type { Call } from '../../../execution/calls/call.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { withDeploymentTarget } from '../calls/call-target.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'

/** A call with its identified compiler. */
export interface KnownCall {
  readonly call: Call
  readonly toolchain: Toolchain
}

/** Such a call, parsed as one compile. */
export interface QueriedCompile extends KnownCall {
  readonly invocation: CompileInvocation
}

/** A call's arguments with `-march=native`, specs files and variables resolved, so that they mean the same on every machine. */
export async function concreteArgs(
  { nativeTuning, implicitOptions }: CcComponents,
  { hello: { compiler, tool, args, cwd }, env, began }: Call,
  toolchain: Toolchain,
): Promise<readonly string[]> {
  const after = began.now
  const tuned = await nativeTuning.concrete({ toolchain, compiler, args, cwd, after })
  const { family } = toolchain
  const explicit = await implicitOptions.plain({ family, toolchain, compiler, tool, args: tuned, cwd, env, after })
  return withDeploymentTarget({ family, toolchain, args: explicit, env })
}

/** Whether the call's PATH leads the compiler to other programs than those of its toolchain. */
export function runsOtherPrograms(
  { toolchains }: CcComponents,
  { hello, env }: Call,
  { args }: CompileInvocation,
): boolean {
  return toolchains.runsOtherPrograms({ compiler: hello.compiler, args, cwd: hello.cwd, env })
}
