/** clang's limit for the lines of a dependency file, including the backslash that continues them. */
const COLUMNS_MAX = 75
const CONTINUATION = ' \\'

/** The names in a rule, still escaped. Undefined if one contains a backslash, because its length is then ambiguous. */
export function escapedNames(rule: string): readonly string[] | undefined {
  const joined = rule.replaceAll(' \\\n ', '')
  if (!joined.includes('\\')) return joined.split(' ').slice(1)
  return /\\(?![ #])/.test(joined) ? undefined : joined.split(/(?<!\\) /).slice(1)
}

/**
 * The dependency file that clang writes for these names with the `args` of a `DependencyOutput`. A group has one target for
 * all its sources, and the length of the targets decides where lines break. Undefined if an argument is not understood.
 */
export function dependencyFile(source: string, args: readonly string[], names: readonly string[]): Buffer | undefined {
  const targets: string[] = []
  let hasPhonyTargets = false
  for (let at = args.indexOf('-MF') + 2; at < args.length; at += 1) {
    const [option, value = ''] = args.slice(at)
    if (option === '-MP') hasPhonyTargets = true
    else if (value === '' || (option !== '-MT' && (option !== '-MQ' || /[\\\t]/.test(value)))) return undefined
    else {
      targets.push(asBytes(option === '-MQ' ? escaped(value) : value))
      at += 1
    }
  }
  const own = escaped(asBytes(source).replace(/^(?:\.\/+)+/, ''))
  if (!names.includes(own)) return undefined

  let [text = '', ...otherTargets] = targets
  let column = text.length
  for (const target of otherTargets) {
    const fits = column + target.length + CONTINUATION.length <= COLUMNS_MAX
    text += fits ? ` ${target}` : `${CONTINUATION}\n  ${target}`
    column = (fits ? column + 1 : 2) + target.length
  }
  text += ':'
  column += 1
  for (const name of names) {
    const width = 1 + name.replace(/[\\$](.)/g, '$1').length
    const fits = column + width + CONTINUATION.length <= COLUMNS_MAX
    text += fits ? ` ${name}` : `${CONTINUATION}\n  ${name}`
    column = (fits ? column : 2) + width
  }
  const phony = hasPhonyTargets ? names.map((name) => (name === own ? '' : `${name}:\n`)) : []
  return Buffer.from(`${text}\n${phony.join('')}`, 'latin1')
}

function escaped(name: string): string {
  return name.replace(/[ #]/g, '\\$&').replaceAll('$', '$$$$')
}

function asBytes(text: string): string {
  return Buffer.from(text).toString('latin1')
}
