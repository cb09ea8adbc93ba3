import { SettingsError } from './settings-error.ts'

/**
 * Decodes a hand-edited file and normalizes line ends to `\n`. Notepad and PowerShell write UTF-8 with a byte order
 * mark, or UTF-16. Invalid UTF-8 becomes U+FFFD, which is harmless in a comment. Throws `SettingsError` for other
 * encodings.
 */
export function decodeTextFile(path: string, bytes: Uint8Array): string {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes) // Drops the byte order mark.
  if (!text.includes('\0')) return text.replace(/\r\n?/g, '\n')
  throw new SettingsError(
    'SETTINGS_FILE_BAD',
    `${path} is not text in UTF-8, or in UTF-16 with a byte order mark: it has another encoding, or mixes the two`,
    'save it as UTF-8; `>>` in Windows PowerShell appends UTF-16 to any file',
  )
}

/** Goes by the byte order mark. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  return 'utf-8'
}

export const ENCODING_HINT = 'the file is not in the UTF-8 encoding; save it as UTF-8'
