import { resolve } from 'node:path'
import { slashed } from '../../../base/file-name.ts'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/speculation-limits.ts'
import { type BuildFileReader, type Steps, UNKNOWN } from './build-file.ts'
import { MakeExpander, MakeScope, type MakeVariable, referenceEnd, splitArguments } from './make-expansion.ts'
import { shellOutput } from './make-functions.ts'
import { globbed, stemIn, withStem, wordsOf } from './make-patterns.ts'
import { BUILT_IN_VARIABLES, MakeRules } from './make-rules.ts'

/** One run of make. */
export interface MakeRun {
  readonly cwd: string
  /** Its `-f` options. */
  readonly files: readonly string[]
  readonly goals: readonly string[]
  /** The `NAME=value` arguments, including those that it inherits. */
  readonly overrides: readonly string[]
  readonly env: ReadonlyMap<string, string>
}

interface Assignment {
  readonly name: string
  readonly operator: string
  readonly value: string
  readonly origin: MakeVariable['origin']
}

/** The state of one open conditional: its branch is read, a later one may be, or one has been. */
type Branch = 'active' | 'waiting' | 'done'

/** Files that compilers write. They are most of what make reads, and only list headers. */
const DEPENDENCY_FILE = /(?:\.(?:d|dep|cmd|Pl?o)|depend\.make)$/
const MODIFIERS = /^(?:(?:export|override|private)\s+(?![:+?!]?=))*/
const LINE_WORK = 200

/**
 * Reads a GNU makefile without running anything. A conditional that depends on a command's output is decided as if
 * the output were some other text.
 */
export class Makefile {
  readonly rules: MakeRules
  readonly expander: MakeExpander
  readonly variables = new MakeScope()
  /** Whether a conditional could not be decided. */
  isUncertain = false
  readonly #reader: BuildFileReader
  readonly #run: MakeRun
  /** Target-specific variables, by target and by pattern. */
  readonly #specific = { targets: new Map<string, Assignment[]>(), patterns: new Map<string, Assignment[]>() }
  readonly #exported = new Set<string>()
  #depth = 0

  constructor(reader: BuildFileReader, run: MakeRun) {
    const { cwd, env, goals, overrides } = run
    this.#reader = reader
    this.#run = run
    this.rules = new MakeRules({ reader, cwd })
    this.expander = new MakeExpander({ reader, cwd, evaluate: (text, scope) => void [...this.#parse(text, scope)] })
    const { own } = this.variables
    for (const [name, value] of Object.entries(BUILT_IN_VARIABLES))
      own.set(name, { value, isRecursive: true, origin: 'default' })
    for (const [name, value] of env) own.set(name, { value, isRecursive: false, origin: 'environment' })
    for (const [name, value] of Object.entries({ CURDIR: slashed(cwd), MAKECMDGOALS: goals.join(' ') }))
      own.set(name, { value, isRecursive: false, origin: 'file' })
    for (const override of overrides) {
      const assignment = this.#assignmentIn(override, this.variables)
      if (assignment !== undefined) this.#assign({ ...assignment, origin: 'command line' }, this.variables)
    }
  }

  /** Returns whether there is a makefile. */
  *read(): Steps<boolean> {
    const { cwd, files } = this.#run
    const exists = (name: string) => this.#reader.exists(resolve(cwd, name))
    const names =
      files.length > 0 ? files.filter(exists) : ['GNUmakefile', 'makefile', 'Makefile'].filter(exists).slice(0, 1)
    for (const name of [...wordsOf(this.valueOf('MAKEFILES')), ...names]) yield* this.#include(name)
    this.rules.searchPaths.push({ pattern: '%', folders: wordsOf(this.valueOf('VPATH').replaceAll(':', ' ')) })
    return names.length > 0
  }

  valueOf(name: string): string {
    return this.expander.valueOf(name, this.variables)
  }

  /** The variables of a target, which its prerequisites inherit. */
  scopeOf(target: string, outer: MakeScope): MakeScope {
    const { targets, patterns } = this.#specific
    const ofPatterns = [...patterns].flatMap(([pattern, all]) => (stemIn(pattern, target) === undefined ? [] : all))
    const assignments = [...ofPatterns, ...(targets.get(target) ?? [])]
    if (assignments.length === 0) return outer
    const scope = new MakeScope(outer)
    for (const assignment of assignments) this.#assign(assignment, scope)
    return scope
  }

  /** The environment of a recipe. */
  environment(scope: MakeScope): ReadonlyMap<string, string> {
    const names = this.#exported.has('') ? this.variables.own.keys() : [...this.#run.env.keys(), ...this.#exported]
    const exported = [...names].filter((name) => /^\w+$/.test(name) && scope.get(name)?.origin !== 'default')
    return new Map(exported.map((name) => [name, this.expander.valueOf(name, scope)]))
  }

  *#include(name: string): Steps<void> {
    const isWanted = !DEPENDENCY_FILE.test(name) && !name.includes(UNKNOWN)
    const text = isWanted ? this.#reader.text(resolve(this.#run.cwd, name)) : undefined
    if (text === undefined) return
    this.#assign({ name: 'MAKEFILE_LIST', operator: '+=', value: name, origin: 'file' }, this.variables)
    yield* this.#parse(text, this.variables)
  }

  *#parse(text: string, scope: MakeScope): Steps<void> {
    if (this.#depth >= BUILD_FILE_DEPTH_MAX) return
    this.#depth += 1
    const lines = text.split(/(?<!(?<!\\)\\)\n/).values()
    const branches: Branch[] = []
    let recipe: string[] | undefined
    for (const raw of lines) {
      yield
      this.#reader.spend(LINE_WORK)
      const isActive = (branches.at(-1) ?? 'active') === 'active'
      if (raw.startsWith('\t') && recipe !== undefined) {
        if (isActive) recipe.push(raw.slice(1).replaceAll('\\\n\t', '\\\n'))
        continue
      }
      const line = withoutComment(raw)
      if (line === '' || this.#conditional(line, branches, scope)) continue
      const [, modifiers, name, operator = '='] = /^((?:\w+\s+)?)define\s+(.*?)([:+?]?=)?$/.exec(line.trimEnd()) ?? []
      const value = name === undefined ? undefined : definition(lines)
      if (!isActive) continue
      recipe = undefined
      const assignment = this.#assignmentIn(value === undefined ? line : `${modifiers}${name}${operator}`, scope)
      if (assignment === undefined) recipe = yield* this.#statement(line, scope)
      else this.#assign({ ...assignment, value: value ?? assignment.value }, this.variables, scope)
    }
    this.#depth -= 1
  }

  /** Handles `ifeq` and its relatives, `else` and `endif`. Returns false for any other line. */
  #conditional(line: string, branches: Branch[], scope: MakeScope): boolean {
    const [, word, rest = ''] = /^(else|endif|ifn?eq|ifn?def)(?![^\s("'])\s*(.*)$/s.exec(line) ?? []
    if (word === undefined) return false
    if (word === 'endif') branches.pop()
    else if (word === 'else') {
      if (branches.pop() !== 'waiting') branches.push('done')
      else if (!this.#conditional(rest, branches, scope)) branches.push('active')
    } else if ((branches.at(-1) ?? 'active') !== 'active') branches.push('done')
    else branches.push(this.#holds(word, rest.trim(), scope) === word.startsWith('ifn') ? 'waiting' : 'active')
    return true
  }

  #holds(word: string, condition: string, scope: MakeScope): boolean {
    const expand = (text = '') => this.expander.expand(text, scope).trim()
    if (word.endsWith('def')) return Boolean(scope.get(expand(condition))?.value)
    const quoted = condition.match(/"[^"]*"|'[^']*'/g)?.map((text) => text.slice(1, -1))
    const [left, right] = condition.startsWith('(') ? splitArguments(condition.slice(1, -1), 2) : (quoted ?? [])
    const [one, other] = [expand(left), expand(right)]
    this.isUncertain ||= (one + other).includes(UNKNOWN)
    return one === other
  }

  #assignmentIn(line: string, scope: MakeScope): Assignment | undefined {
    const [modifiers = ''] = MODIFIERS.exec(line) ?? []
    const text = line.slice(modifiers.length)
    const at = indexOutsideReferences(text, ':=')
    const [colonAndEquals] = at < 0 ? [] : (/^:*=/.exec(text.slice(at, at + 4)) ?? [])
    if (colonAndEquals === undefined) return undefined
    const from = colonAndEquals === '=' && /[+?!]/.test(text.charAt(at - 1)) ? at - 1 : at
    const end = at + colonAndEquals.length
    const name = this.expander.expand(text.slice(0, from), scope).trim()
    if (modifiers.includes('export')) this.#exported.add(name)
    const origin = modifiers.includes('override') ? 'override' : 'file'
    return { name, operator: text.slice(from, end), value: text.slice(end).trimStart(), origin }
  }

  #assign({ name, operator, value, origin }: Assignment, into: MakeScope, scope = into): void {
    const old = into.get(name)
    const isProtected = origin === 'file' && (old?.origin === 'command line' || old?.origin === 'override')
    if (isProtected || (operator === '?=' && old !== undefined)) return
    const base = operator === '+=' ? old : undefined
    const isRecursive = base?.isRecursive ?? !/^[:!]/.test(operator)
    const text = isRecursive ? value : this.expander.expand(value, scope)
    const added = operator === '!=' ? shellOutput(text, { reader: this.#reader, cwd: this.#run.cwd }) : text
    into.own.set(name, { value: base?.value ? `${base.value} ${added}` : added, isRecursive, origin })
  }

  /** Handles a directive or a rule. Returns the recipe that the following lines belong to. */
  *#statement(line: string, scope: MakeScope): Steps<string[] | undefined> {
    const [, directive, rest = ''] = /^([-s]?include|vpath|export|unexport|undefine)(?:\s+(.*))?$/s.exec(line) ?? []
    if (directive === undefined) return this.#rule(line, scope)
    const words = wordsOf(this.expander.expand(rest, scope))
    const [pattern = '', ...paths] = words
    if (directive.endsWith('include')) for (const name of this.#names(words)) yield* this.#include(name)
    if (directive === 'vpath') this.rules.searchPaths.push({ pattern, folders: paths.flatMap((all) => all.split(':')) })
    if (directive === 'export') for (const name of rest === '' ? [''] : words) this.#exported.add(name)
    if (directive === 'undefine') this.variables.own.delete(pattern)
    return undefined
  }

  #rule(line: string, scope: MakeScope): string[] | undefined {
    const expand = (text: string) => this.expander.expand(text, scope)
    const text = indexOutsideReferences(line, ':') < 0 ? expand(line).replaceAll('$', '$$$$') : line
    const colon = indexOutsideReferences(text, ':')
    if (colon < 0) return undefined
    const targets = this.#names(wordsOf(expand(text.slice(0, colon).replace(/&$/, ''))))
    const rest = text.slice(colon).replace(/^:+\s*/, '')
    const semicolon = indexOutsideReferences(rest, ';')
    const head = semicolon < 0 ? rest : rest.slice(0, semicolon)
    const assignment = head.includes('=') ? this.#assignmentIn(rest, scope) : undefined
    if (assignment !== undefined) {
      for (const target of targets) {
        const specific = this.#specific[target.includes('%') ? 'patterns' : 'targets']
        if (specific.get(target)?.push(assignment) === undefined) specific.set(target, [assignment])
      }
      return undefined
    }
    const recipe = semicolon < 0 ? [] : [rest.slice(semicolon + 1)]
    const [listed = '', pattern] = expand(head)
      .split(/:(?!\/)/)
      .reverse()
    const [normal = [], orderOnly = []] = listed.split('|').map((part) => this.#names(wordsOf(part)))
    this.#reader.spend(targets.length * (pattern === undefined ? LINE_WORK : listed.length))
    for (const target of targets) {
      const stem = pattern === undefined ? undefined : stemIn(withoutDotSlash(pattern.trim()), target)
      const named = (names: readonly string[]) => (stem === undefined ? names : names.map((n) => withStem(n, stem)))
      this.rules.add(target, { prerequisites: named(normal), orderOnly: named(orderOnly), recipe, stem })
      if (!/^\.[^/]*$|%/.test(target) && !this.variables.get('.DEFAULT_GOAL')?.value)
        this.variables.own.set('.DEFAULT_GOAL', { value: target, isRecursive: false, origin: 'file' })
    }
    return recipe
  }

  #names(words: readonly string[]): readonly string[] {
    const matches = (word: string) => (word.includes('*') ? globbed(this.#reader, this.#run.cwd, word) : word)
    return words.flatMap(matches).map(withoutDotSlash)
  }
}

function withoutDotSlash(name: string): string {
  return name.replace(/^(?:\.\/+)+(?=.)/, '')
}

/** Also joins continued lines. Blanks at the end stay, because they belong to a variable's value. */
function withoutComment(raw: string): string {
  const joined = raw
    .split('\\\n')
    .map((part, at, all) => (at < all.length - 1 ? part.trim() : part.trimStart()))
    .join(' ')
  const at = joined.includes('#') ? indexOutsideReferences(joined.replaceAll('\\#', '  '), '#') : -1
  return (at < 0 ? joined : joined.slice(0, at)).replaceAll('\\#', '#').trimStart()
}

/** Takes the lines up to the matching `endef`. */
function definition(lines: Iterator<string>): string {
  const body: string[] = []
  let depth = 1
  for (let next = lines.next(); !next.done; next = lines.next()) {
    if (/^ *define\s/.test(next.value)) depth += 1
    if (/^ *endef\b/.test(next.value) && --depth === 0) break
    body.push(next.value)
  }
  return body.join('\n')
}

/** The first of these characters that is not inside `$(…)`. A colon before a slash is a Windows drive's. */
function indexOutsideReferences(text: string, characters: string): number {
  for (let at = 0; at < text.length; at = text[at] === '$' ? referenceEnd(text, at) : at + 1) {
    if (characters.includes(text.charAt(at)) && !text.startsWith(':/', at)) return at
  }
  return -1
}
