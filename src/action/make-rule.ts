/** Returns the unescaped prerequisites of a make rule. */
export function prerequisites(rule: string): readonly string[] {
  const joined = rule.replace(/\\\r?\n/g, ' ')
  const args = joined.slice(joined.indexOf(': ') + 2).match(/(?:\\.|[^\s\\])+/g) ?? []
  return args.map((word) => word.replace(/\\([\s#\\:])/g, '$1').replaceAll('$$', '$'))
}
