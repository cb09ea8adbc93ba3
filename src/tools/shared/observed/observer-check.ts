import { canObserve } from '../../../observer/can-observe.ts'
import { observerBeside } from '../../../observer/observer-program.ts'
import type { ToolCheck } from '../../definition.ts'

const LOSS = 'compiles with unlisted options, Rust programs and crates that load macros are not cached'

/** Observes a program, to find out whether tracing is allowed. */
export const OBSERVER_CHECK: ToolCheck = {
  name: 'observer',
  run(launcherPath) {
    if (process.platform !== 'linux') return undefined
    const folder = observerBeside(launcherPath)
    if (folder === undefined)
      return {
        found: `it cannot be loaded, so ${LOSS}`,
        todo: 'install hybridgrid again, at a path without spaces, `:` or `$`',
      }
    if (canObserve(folder)) return { found: 'it sees what compilers, plugins, Rust macros and linkers read' }
    return {
      found: `it cannot trace programs, so ${LOSS}`,
      todo: 'allow ptrace: it needs Linux 5.3, kernel.yama.ptrace_scope of at most 1, and no other tracer',
    }
  },
}
