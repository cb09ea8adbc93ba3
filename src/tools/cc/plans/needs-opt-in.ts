import type { Call } from '../../../scheduler/calls/call.ts'
import { offeredLlvmMajor } from '../../../scheduler/peers/offered-version.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { OPT_IN } from '../compatible/opt-in.ts'
import { compileNeeds } from '../compatible/options.ts'
import type { CcComponents } from '../components.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'

/** The hint for a compile of which `needsOptIn` is true. */
export const OPT_IN_HINT = `a peer has a clang that could help; ${OPT_IN}`

/** Whether a peer could take a compile if the setting `compatible` were on. Not if the call itself has decided that. */
export function needsOptIn(
  { compatible, peers }: Pick<CcComponents, 'compatible' | 'peers'>,
  { options }: Call,
  invocation: CompileInvocation,
  toolchain: Toolchain,
): boolean {
  if (compatible?.byDefault !== false || options.compatible !== undefined || options.verify) return false
  const major = llvmMajorOf(toolchain)
  if (major === undefined || compileNeeds(invocation) === undefined) return false
  return peers().some(
    ({ announcement: { slots, toolchains } }) =>
      slots > 0 && toolchains.some((each) => offeredLlvmMajor(each) === major),
  )
}
