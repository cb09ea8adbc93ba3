/** Returns the unescaped prerequisites of a make rule. */
export function prerequisites(rule: string): readonly string[] {
  // Most rules escape nothing but their line breaks, and then take a single pass.
  const isPlain = !/\\(?!\r?\n)/.test(rule) && !rule.includes('$') && !rule.includes(':\\')
  const joined = isPlain ? rule : rule.replace(/\\\r?\n/g, ' ')
  const list = joined.slice(joined.indexOf(': ') + 2)
  if (isPlain) return list.match(/[^\s\\]+/g) ?? []
  const args = list.match(/(?:\\.|[^\s\\])+/g) ?? []
  return args.map((word) => word.replace(/\\([\s#\\:])/g, '$1').replaceAll('$$', '$'))
}
