import { tidyPath } from '../../../base/paths/file-name.ts'

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Decodes `latin1` (one character per byte) as UTF-8. Returns undefined if it is invalid or contains a NUL. */
export function decodeName(latin1: string): string | undefined {
  if (latin1.includes('\0')) return undefined
  if (!/[\u0080-\u00ff]/.test(latin1)) return ownString(latin1)
  try {
    return UTF8.decode(Buffer.from(latin1, 'latin1'))
  } catch {
    return undefined // Such a file may exist, but a JavaScript string cannot name it.
  }
}

/** Resolves the escapes in a line marker's file name, which has one character per byte. */
export function unescaped(latin1: string): string {
  return latin1.replace(/\\(?:([0-7]{1,3})|(.))/g, (_, octal?: string, character = '') =>
    octal === undefined ? character : String.fromCharCode(Number.parseInt(octal, 8) % 256),
  )
}

/** Copies a Latin-1 substring, because a V8 slice would keep the whole source text in memory. */
export function ownString(latin1: string): string {
  return Buffer.from(latin1, 'latin1').toString('latin1')
}

/** Joins `folder` and `name` textually. */
export function joinedPath(folder: string, name: string): string {
  return tidyPath(folder.endsWith('/') ? folder + name : `${folder}/${name}`)
}
