import type { CompilerFamily } from '../../../toolchain/toolchain.ts'

/**
 * Rewrites a dependency file for another checkout exactly as the compiler would have written it there, including line
 * breaks, which depend on the length of the paths. Returns undefined if that is not certain, or `move` is not.
 */
export function movedDependencies(
  text: string,
  move: (name: string) => string | undefined,
  family?: CompilerFamily,
): string | undefined {
  const rule = readRule(text)
  if (rule === undefined) return undefined
  const [targets, names] = [rule.targets.map(move), rule.names.map(move)]
  if (!targets.every((name) => name !== undefined) || !names.every((name) => name !== undefined)) return undefined
  // `-MQ` escapes a space and `-MT` does not, so an absolute target may even have been read as several.
  if (targets.some((name) => name.includes(' '))) return undefined
  if (targets.slice(0, -1).some((name, at) => name.startsWith('/') && name === rule.targets[at])) return undefined
  return rewritten(text, rule, { ...rule, targets, names }, family)
}

/** A dependency file with one target, as the compiler would have written it for another. Undefined if that is not certain. */
export function withTarget(text: string, target: string, family: CompilerFamily): string | undefined {
  if (text.startsWith(`${target}:`)) return text
  const rule = readRule(text)
  return rule?.targets.length === 1 ? rewritten(text, rule, { ...rule, targets: [target] }, family) : undefined
}

/** Writes a changed rule in the style of `text`, from which `rule` was read. */
function rewritten(
  text: string,
  rule: DependencyRule,
  changed: DependencyRule,
  family: CompilerFamily | undefined,
): string | undefined {
  // Several compilers' styles may fit a short file, yet wrap the new paths differently.
  const writers = family ? [WRITERS[family]] : Object.values(WRITERS)
  const styles = rule.sourceAt === undefined ? writers : writers.flatMap(withPhonyRules)
  const asWritten = styles.filter((write) => write(rule) === text)
  const [moved, ...others] = new Set(asWritten.map((write) => write(changed)))
  return others.length === 0 ? moved : undefined
}

/** A path as a dependency file spells it. */
export function escaped(name: string): string {
  return name.includes(' ') ? name.replaceAll(' ', '\\ ') : name
}

/** A rule such as `x.o: x.c x.h`. */
interface DependencyRule {
  readonly targets: readonly string[]
  readonly names: readonly string[]
  /** With `-MP`, the index of the source: the one name without an empty rule. clang may list SDK settings before it. */
  readonly sourceAt: number | undefined
}

/** Parses a dependency file; undefined if it escapes more than spaces or has an unexpected form. */
function readRule(text: string): DependencyRule | undefined {
  const joined = text.replaceAll(' \\\n', ' ')
  const end = joined.indexOf('\n')
  const [before = '', after, ...more] = joined.slice(0, end).split(/:(?= |$)/)
  if (end === -1 || after === undefined || more.length > 0 || /\\(?! )|[$%]/.test(joined)) return undefined
  const names = listed(after)
  const phony = joined.slice(end).match(/.+/g)
  const sourceAt = phony === null ? undefined : names.findIndex((name, at) => phony[at] !== `${escaped(name)}:`)
  return { targets: listed(before), names, sourceAt }
}

function listed(names: string): readonly string[] {
  if (!names.includes('\\')) return names.split(' ').filter((name) => name !== '')
  return (names.match(/(?:\\ |[^ ])+/g) ?? []).map((name) => name.replaceAll('\\', ''))
}

/** A rule with gcc's line breaks. */
export function writeAsGcc({ targets, names }: Pick<DependencyRule, 'targets' | 'names'>): string {
  let text = ''
  let column = 0
  const add = (name: string) => {
    if (column > 0 && column + name.length > GCC_COLUMNS) {
      text += ' \\\n'
      column = 0
    }
    if (text !== '') {
      text += ' '
      column += 1
    }
    text += name
    column += name.length
  }
  for (const target of targets) add(target)
  text += ':'
  column += 1
  for (const name of names) add(escaped(name))
  return `${text}\n`
}

const GCC_COLUMNS = 72

function writeAsClang({ targets, names }: DependencyRule): string {
  let text = ''
  let column = 0
  for (const target of targets) {
    if (column === 0) column = target.length
    else if (column + target.length + 2 > CLANG_COLUMNS) {
      column = target.length + 2
      text += ' \\\n  '
    } else {
      column += target.length + 1
      text += ' '
    }
    text += target
  }
  text += ':'
  column += 1
  for (const name of names) {
    if (column + name.length + 1 + 2 > CLANG_COLUMNS) {
      text += ' \\\n '
      column = 2
    }
    text += ` ${escaped(name)}`
    column += name.length + 1
  }
  return `${text}\n`
}

const CLANG_COLUMNS = 75

/** How compilers break the lines of a rule. */
const WRITERS: Readonly<Record<CompilerFamily, (rule: DependencyRule) => string>> = {
  gcc: writeAsGcc,
  clang: writeAsClang,
}

/** Older versions put blank lines between them. */
function withPhonyRules(write: (rule: DependencyRule) => string) {
  return ['', '\n'].map((gap) => (rule: DependencyRule) => write(rule) + phonyRules(rule, gap))
}

/** The rules that `-MP` adds: one for each header, none for the source. */
function phonyRules({ names, sourceAt }: DependencyRule, gap: string): string {
  const headers = sourceAt === undefined ? [] : names.toSpliced(sourceAt, 1)
  return headers.map((name) => `${gap}${escaped(name)}:\n`).join('')
}
