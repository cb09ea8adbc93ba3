import { accessSync, chmodSync, constants, readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { ifThere } from '../../base/if-there.ts'
import { replaceFile } from '../../base/replace-file.ts'
import { SettingsError } from '../../node/settings/settings-error.ts'
import { ENCODING_HINT } from '../../node/settings/toml-hint.ts'
import { asDirectoryOwner } from './directory-owner.ts'

/** Writes config.toml as UTF-8. An existing file keeps its permissions and line ends, and a link stays a link. */
export async function writeConfig(path: string, text: string): Promise<void> {
  if (text.includes('\ufffd')) {
    const message = `${path} has characters that would be lost`
    throw new SettingsError({ code: 'SETTINGS_FILE_BAD', source: path }, message, ENCODING_HINT)
  }
  await asDirectoryOwner(dirname(path), async () => {
    const existing = ifThere(() => realpathSync(path))
    if (existing === undefined) return replaceFile(path, text)
    accessSync(existing, constants.W_OK) // A rename would replace a read-only file too.
    const { mode } = statSync(existing)
    await replaceFile(existing, readFileSync(existing).includes('\r') ? text.replaceAll('\n', '\r\n') : text)
    chmodSync(existing, mode)
  })
}
