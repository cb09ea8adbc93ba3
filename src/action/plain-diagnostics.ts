/** Strips colours and links from diagnostics. */
export function plainDiagnostics(diagnostics: string): string {
  return diagnostics.replace(DRESS, '')
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these sequences start with ESC.
const DRESS = /\x1b\[[\d;]*[mK]|\x1b\]8;;[^\x07\x1b]*\x07/g
