import { readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../files/if-there.ts'

/** In a fallback state directory, the link to the one that it replaces. */
export const SETTINGS_LINK = 'settings'

/** The directory of config.toml and mesh.key: the state directory or, for a fallback, the one that it replaces. */
export function settingsFolder(stateDirectory: string): string {
  return ifThere(() => readlinkSync(join(stateDirectory, SETTINGS_LINK))) ?? stateDirectory
}
