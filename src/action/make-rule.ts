/** Returns the unescaped prerequisites of a make rule. */
export function prerequisites(rule: string): readonly string[] {
  const joined = rule.replace(/\\\r?\n/g, ' ')
  const list = joined.slice(joined.indexOf(': ') + 2)
  if (!list.includes('\\') && !list.includes('$')) return list.match(/\S+/g) ?? [] // Nothing is escaped in most rules.
  const args = list.match(/(?:\\.|[^\s\\])+/g) ?? []
  return args.map((word) => word.replace(/\\([\s#\\:])/g, '$1').replaceAll('$$', '$'))
}
