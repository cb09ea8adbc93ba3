const LINE_MAX_LENGTH = 120

/** Fills lines with names, as in the option allowlist. */
export function wrappedNames(names: readonly string[]): string {
  const lines: string[] = []
  let line = ''
  for (const name of names) {
    if (line.length + name.length >= LINE_MAX_LENGTH) {
      lines.push(line)
      line = ''
    }
    line += `${line === '' ? '' : ' '}${name}`
  }
  return `${[...lines, line].join('\n')}\n`
}
