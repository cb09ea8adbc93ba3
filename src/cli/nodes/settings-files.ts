import { join } from 'node:path'
import { settingsFolder } from '../../base/state/settings-folder.ts'

export function configFile(stateDirectory: string): string {
  return join(settingsFolder(stateDirectory), 'config.toml')
}
