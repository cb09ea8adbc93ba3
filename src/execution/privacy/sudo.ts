import { statSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import { userId } from '../../base/system/user-id.ts'

/**
 * Whether sudo has taken the invoking user's settings from a command. Their mesh is then unknown: it may have been chosen
 * by a variable, which sudo drops too. A command that names a key or a state directory has chosen its own.
 */
export function hasLostSettings(variable: (name: string) => string | undefined): boolean {
  const invoker = Number(variable('SUDO_UID'))
  if (!invoker || invoker === userId() || variable('HG_HOME') || variable('HG_MESH_KEY')) return false
  return ifThere(() => statSync(variable('HOME') ?? '').uid) !== invoker
}

export const LOST_SETTINGS =
  'sudo hides your settings and mesh key; use `sudo -E`, or unset SUDO_UID to use this account’s own'
