import { join } from 'node:path'
import { settingsFolder } from '../../base/state/settings-folder.ts'

export function configFile(stateDirectory: string): string {
  return join(settingsFolder(stateDirectory), 'config.toml')
}

/** The default location of the mesh key, where `hg mesh key new` writes it. */
export function meshKeyFile(stateDirectory: string): string {
  return join(settingsFolder(stateDirectory), 'mesh.key')
}
