import { HybridgridError } from '../../base/errors.ts'

type SettingsCode = 'SETTING_BAD' | 'SETTING_UNKNOWN' | 'SETTINGS_FILE_BAD'

/** An invalid setting. The message says where it was set, and the hint what is accepted. */
export class SettingsError extends HybridgridError<{ readonly code: SettingsCode }> {
  readonly hint: string
  constructor(code: SettingsCode, message: string, hint: string) {
    super({ code }, message)
    this.hint = hint
  }
}
