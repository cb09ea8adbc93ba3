import { STARTED_BY_BUILD } from '../../status/node-fit.ts'
import { closeInherited } from '../build/descriptors.ts'

/** Frees a background node from the process that started it, because it outlives that process and serves others. */
export function leaveStarter(stateDirectory: string): void {
  closeInherited()
  process.chdir(stateDirectory)
  if (process.env[STARTED_BY_BUILD] === undefined) return
  process.umask((process.umask(0o077) & 0o077) | 0o022) // Only the wish to hide files from others is kept.
  for (const [name, value = ''] of Object.entries(process.env)) if (!isKept(name, value)) delete process.env[name]
}

/** Whether a variable is a setting, or describes the user and the machine rather than one build. */
function isKept(name: string, value: string): boolean {
  if (name === 'TMPDIR') return MAC_USER_TMPDIR.test(value)
  return KEPT.test(name) || (process.platform === 'win32' && KEPT_ON_WINDOWS.test(name))
}

/** PATH, RUSTUP_HOME and DEVELOPER_DIR tell where the machine's compilers are. */
const KEPT = /^(?:HG_?\w+|XDG_\w+|HOME|PATH|SUDO_UID|TZ|RUSTUP_HOME|DEVELOPER_DIR|KUBERNETES_SERVICE_HOST)$/i
const KEPT_ON_WINDOWS = /^(?:System\w+|Program.+|User\w+|Home\w+|\w*AppData|WinDir|ComSpec|PathExt|Te?mp)$/i
const MAC_USER_TMPDIR = /^(?:\/private)?\/var\/folders\/[^/]+\/[^/]+\/T\/?$/
