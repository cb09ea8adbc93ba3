/** Names of variables whose values are treated as secrets wherever they appear. */
const SECRET_NAME = /KEY|TOKEN|SECRET|PASS|CREDENTIAL|AUTH|COOKIE|PRIVATE/i
/** Shorter values, such as `1` or `true`, would match all over the text. */
const SECRET_MIN_LENGTH = 6

const REMOVED = '[removed]'

const PATTERNS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/[0-9a-f]{32,}/gi, REMOVED], // A mesh key, or most of one.
  [/(?<=:\/\/)[^/\s@]+@/g, `${REMOVED}@`], // A login in a URL.
  [/(?<![\w-])(-D ?\w+=)\S.*/g, `$1${REMOVED}`], // A macro's value, which may contain spaces.
  // A compiler's error may repeat source code. A quoted name or path says what is missing, and stays.
  [/(?<=\berror: (?:#error|static.assert\w* failed)).+/g, ` ${REMOVED}`],
  [/(?<=\berror: .*)(?<!\w)(?:'(?![\w./+=-]*')[^']*'?|‘(?![\w./+=-]*’)[^’]*’?)/g, REMOVED],
]

/** Returns a function that removes secrets from a text, and shortens the user's home directories to `~`. */
export function redactor(
  env: Readonly<Record<string, string | undefined>>,
  homes: readonly string[],
): (text: string) => string {
  const secrets = Object.entries(env).flatMap(([name, value = '']) =>
    SECRET_NAME.test(name) && value.length >= SECRET_MIN_LENGTH ? [[value, REMOVED] as const] : [],
  )
  const directories = homes.filter((home) => /[\\/]./.test(home)).map((home) => [home, '~'] as const)
  // The longest first: one may be part of another.
  const literals = [...secrets, ...directories].toSorted(([a], [b]) => b.length - a.length)
  return (text) => {
    const plain = literals.reduce((rest, [value, replacement]) => rest.replaceAll(value, replacement), text)
    return PATTERNS.reduce((rest, [pattern, replacement]) => rest.replace(pattern, replacement), plain)
  }
}
