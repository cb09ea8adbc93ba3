import { isOnDrive } from '../paths/windows-path.ts'

/** A command as it would be typed in the directory `cwd`, which tells whether the shell is one of Windows. */
export function shellLine(words: readonly string[], cwd: string): string {
  const quoted = isOnDrive(cwd) ? quotedForWindows : quotedForPosix
  return words.map(quoted).join(' ')
}

function quotedForPosix(word: string): string {
  return /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

function quotedForWindows(word: string): string {
  return /^[^\s"&|<>^()]+$/.test(word) ? word : `"${word.replace(/(\\*)"/g, '$1$1\\"').replace(/\\+$/, '$&$&')}"`
}
