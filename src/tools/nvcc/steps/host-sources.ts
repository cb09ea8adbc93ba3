import type { Slot } from '../../../base/async/slots.ts'
import type { Writing } from '../../../contract/action.ts'
import type { StepServer } from '../../../contract/local-run.ts'
import { BufferedLauncher } from '../../../execution/calls/buffered-launcher.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import type { CcComponents } from '../../cc/components.ts'
import { compilerTool } from '../../cc/plans/compiler-tool.ts'
import { findHostCompiler } from '../host-compiler.ts'

export interface HostSourcesInit {
  /** The call of nvcc, with its local slot and its claim on its outputs. */
  readonly call: Call
  readonly slot: Slot
  readonly writing: Writing | undefined
}

/** Serves the steps of an nvcc that runs untouched. Its compiles of C and C++ sources become ordinary calls. */
export function hostSourceServer(components: CcComponents, { call, slot, writing }: HostSourcesInit): StepServer {
  const { privacy, localSlots } = components
  const parts: Call[] = []
  /** nvcc ends last, so its record of the outputs is the one that stays. */
  const inherit = () => {
    for (const part of parts) privacy.inherit(call, part)
    privacy.ofJob({ call })
  }
  return {
    async serve(inner, run) {
      const { launcher: real, hello, env } = inner
      const [tool = '', ...args] = hello.args
      slot.release()
      const isOfSource = args.includes('-x') && !args.some((arg) => arg.includes('.cudafe1.'))
      const { compiler } = (isOfSource && (await findHostCompiler(components, tool, hello.cwd, env))) || {}
      if (compiler === undefined) {
        const own = await slotFor(real, localSlots)
        return real.become([hello.compiler, ...hello.args]).finally(() => own.release())
      }
      writing?.end() // A second writer would keep the result out of the cache.
      const init = { compiler, tool, args, signal: real.closed, run: real.run.bind(real) }
      const launcher = new BufferedLauncher(real, init)
      await launcher.release()
      await run({ ...inner, launcher, options: call.options }, (part) => {
        privacy.inherit(part, call)
        parts.push(part)
        return compilerTool(components).plan(part)
      })
    },
    end: async () => inherit(),
  }
}
