import { join } from 'node:path'
import type { Clock } from '../base/clock.ts'
import { ifThere } from '../base/files/if-there.ts'
import { PEER_COMPILE_WEIGHT } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { controlGroup, type ReadSystemFile, readSystemFile } from '../base/system/control-groups.ts'
import { cpuQuota } from '../base/system/cpu-quota.ts'
import { memoryLimits } from '../base/system/memory-limit.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'

/** systemd usually needs a few milliseconds. */
const MOVE_MAX_MS = 3_000
const POLL_MS = 10
/** The service, object and interface, and a method with its signature. See org.freedesktop.systemd1(5). */
const SYSTEMD_MANAGER = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager']
const START_UNIT = ['StartTransientUnit', 'ssa(sv)a(sa(sv))']

/**
 * Has systemd move a process into a scope with a low weight. Where systemd divides the processor between applications,
 * niceness counts only within each of them. Best effort.
 */
export async function moveToBackgroundScope(
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  pid: number,
): Promise<void> {
  const manager = scopeManager(process.geteuid?.())
  if (manager === undefined) return
  const unit = `hybridgrid-compiles-${pid}.scope`
  const properties = [
    ['PIDs', 'au', '1', `${pid}`],
    ['Slice', 's', '-.slice'], // Weights count only among siblings.
    ['CPUWeight', 't', `${PEER_COMPILE_WEIGHT}`],
    ['IOWeight', 't', `${PEER_COMPILE_WEIGHT}`],
    ['CollectMode', 's', 'inactive-or-failed'],
  ]
  const args = [unit, 'fail', `${properties.length}`, ...properties.flat(), '0']
  const argv = ['busctl', `--${manager}`, '--', 'call', ...SYSTEMD_MANAGER, ...START_UNIT, ...args]
  const { PATH = '/usr/bin:/bin', XDG_RUNTIME_DIR = `/run/user/${process.geteuid?.()}` } = process.env
  const until = clock.now() + MOVE_MAX_MS
  const answer = await toolchainProcesses.ask(argv, { cwd: '/', env: { PATH, XDG_RUNTIME_DIR }, withinMs: MOVE_MAX_MS })
  if (answer?.exitCode !== 0)
    return log.warn('systemd did not lower the priority of compiles for peers', { why: answer?.stderr })
  // The answer comes before the move, and children that are forked until then would stay behind.
  const isPending = () => ifThere(() => readSystemFile(`/proc/${pid}/cgroup`))?.includes(unit) === false
  while (isPending() && clock.now() < until) await clock.sleep(POLL_MS)
}

/**
 * The instance of systemd that divides the processor around this process, if its user may ask that one. Undefined too
 * if the node was given limits, which its compiles must not escape.
 */
export function scopeManager(
  user: number | undefined,
  read: ReadSystemFile = readSystemFile,
): 'user' | 'system' | undefined {
  const { path = '', folders = [] } = ifThere(() => controlGroup('cpu', read)) ?? {}
  if (!/\.(?:scope|service)$/.test(path)) return undefined
  const isSet = (name: string) => folders.slice(0, -1).some((folder) => ifThere(() => read(join(folder, name)).trim()))
  if (!isSet('cpu.weight') && !isSet('cpu.shares')) return undefined
  if (cpuQuota(read) !== undefined || memoryLimits(read).length > 0 || isSet('cpuset.cpus')) return undefined
  if (path.includes(`/user@${user}.service/`)) return 'user'
  return user === 0 ? 'system' : undefined
}
