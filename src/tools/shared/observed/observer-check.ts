import { canObserve } from '../../../observer/can-observe.ts'
import { observerBeside } from '../../../observer/observer-program.ts'
import type { ToolCheck } from '../../definition.ts'

const LOSS = 'compiles with unlisted options, Rust programs and crates that load macros are not cached'

/** How to repair the observer. The tests follow each piece by its name. */
export const OBSERVER_ADVICE = {
  reinstall: 'install hybridgrid again, at a path without spaces, `:` or `$`',
  'allow-ptrace':
    'allow ptrace: it needs Linux 5.3, kernel.yama.ptrace_scope of at most 1, and no other tracer; under gVisor it cannot work',
} as const

/** Observes a program, to find out whether tracing is allowed. */
export const OBSERVER_CHECK: ToolCheck = {
  name: 'observer',
  run(launcherPath) {
    if (process.platform !== 'linux') return undefined
    const folder = observerBeside(launcherPath)
    if (folder === undefined) return { found: `it cannot be loaded, so ${LOSS}`, todo: OBSERVER_ADVICE['reinstall'] }
    if (canObserve(folder)) return { found: 'it sees what compilers, plugins, Rust macros and linkers read' }
    return { found: `it cannot trace programs, so ${LOSS}`, todo: OBSERVER_ADVICE['allow-ptrace'] }
  },
}
