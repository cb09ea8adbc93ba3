/**
 * Rewrites diagnostics from a project in the directory `from` for a checkout in `to`, by replacing the file paths that
 * start lines. Returns undefined if `from` also occurs anywhere else. The strings hold one character per byte.
 */
export function relocatedDiagnostics(diagnostics: string, from: string, to: string): string | undefined {
  if (from === to) return diagnostics
  return renamedDiagnostics(diagnostics, [from], (name) =>
    name.startsWith(`${from}/`) && !name.includes(from, from.length) ? to + name.slice(from.length) : undefined,
  )
}

/** Renames the paths that start lines. Undefined if one of the `old` directories occurs outside those that `rename` knows. */
export function renamedDiagnostics(
  diagnostics: string,
  old: readonly string[],
  rename: (name: string) => string | undefined,
): string | undefined {
  // Compilers may escape bytes outside ASCII, so only the part before them is sure to appear.
  const prefixes = old.map((directory) => directory.replace(/[^ -~].*/s, ''))
  const namesOld = (text: string) => prefixes.some((prefix) => text.includes(prefix))
  if (!namesOld(diagnostics)) return diagnostics
  const rest = diagnostics.replace(NAMED_FIRST, (line, _, name: string) => (rename(name) === undefined ? line : ''))
  if (namesOld(rest)) return undefined
  return diagnostics.replace(NAMED_FIRST, (_, before: string, name: string) => before + (rename(name) ?? name))
}

/** Any number of terminal colour escape sequences. */
const COLOURS = '(?:\u001b\\[[\\d;]*[mK])*'

/**
 * A path at the start of a line, with or without colours: `/home/ada/x.c:3:1: warning: …`, `In file included from
 * /home/ada/x.h:1,` or an indented `from /home/ada/y.h:2:`.
 */
const NAMED_FIRST = new RegExp(`^(${COLOURS}(?:In file included from | {2,}from )?${COLOURS})(/[^:\\n\u001b]*)`, 'gm')
