import { isAbsolute, resolve } from 'node:path'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/limits/speculation-limits.ts'
import { slashed } from '../../../base/paths/file-name.ts'
import { type BuildFileReader, type Steps, UNKNOWN } from './build-file.ts'
import { MakeExpander, type MakeExpanderComponents, MakeScope, type MakeVariable } from './make-expansion.ts'
import { globbed, PatternIndex, stemIn, withoutDotSlash, withStem, wordsOf } from './make-patterns.ts'
import { BUILT_IN_VARIABLES, MakeRules } from './make-rules.ts'
import { builtIns, includeFolders, type MakeRun } from './make-run.ts'
import {
  type AssignmentText,
  assignmentIn,
  type Conditional,
  conditionalIn,
  definition,
  indexOutsideReferences,
  type MakeSyntax,
  parsed,
  splitArguments,
} from './make-syntax.ts'
import { shellOutput } from './shell-output.ts'

/** What the runs of make in one build share. */
export interface MakeComponents extends Pick<MakeExpanderComponents, 'reader' | 'syntax' | 'seenEnv'> {
  /** Whether this is the make of macOS, which chooses among patterns in another way. */
  readonly isMake381?: boolean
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
/** The work of a line, of a rule for one target, and of an inherited variable. */
const WORK = { line: 40, rule: 100, variable: 20 }

/**
 * Reads a GNU makefile without running anything. A conditional that depends on a command's output is decided as if
 * the output were some other text.
 */
export class Makefile {
  readonly run: MakeRun
  readonly rules: MakeRules
  readonly expander: MakeExpander
  readonly variables = new MakeScope()
  /** Whether a conditional could not be decided. */
  isUncertain = false
  /** The files that it has to include, and that do not exist yet. make will create them and start again. */
  readonly missing: string[] = []
  readonly #reader: BuildFileReader
  readonly #syntax: MakeSyntax
  /** Target-specific variables, by target and by pattern. */
  readonly #specific = { targets: new Map<string, Assignment[]>(), patterns: new Map<string, Assignment[]>() }
  readonly #patternIndex = new PatternIndex()
  /** Whether a variable is exported. The empty name stands for all others. */
  readonly #exported = new Map<string, boolean>()
  #depth = 0

  constructor(components: MakeComponents, run: MakeRun, env: ReadonlyMap<string, string>) {
    const { reader, syntax } = components
    const { cwd, goals, overrides, flags } = run
    this.#reader = reader
    this.#syntax = syntax
    this.run = run
    this.rules = new MakeRules({ reader, cwd })
    this.rules.prefersShortStems = !components.isMake381
    const evaluate = (text: string, scope: MakeScope) => void [...this.#parse(text, scope)]
    this.expander = new MakeExpander({ ...components, cwd, evaluate })
    const { own } = this.variables
    for (const [name, value] of Object.entries(builtIns(flags).variables ? BUILT_IN_VARIABLES : {}))
      own.set(name, { value, isRecursive: true, origin: 'default' })
    reader.spend(WORK.variable * env.size)
    for (const [name, value] of [['MAKELEVEL', '0'] as const, ...env]) {
      own.set(name, { value, isRecursive: true, origin: 'environment' })
      this.#exported.set(name, true)
    }
    const special = {
      CURDIR: slashed(cwd),
      MAKE: 'make',
      MAKECMDGOALS: goals.join(' '),
      MAKEFLAGS: flags.join(' '),
      MAKEFILE_LIST: '',
    }
    for (const [name, value] of Object.entries(special)) own.set(name, { value, isRecursive: false, origin: 'file' })
    for (const assignment of overrides.flatMap((override) => assignmentIn(override) ?? []))
      this.#assign({ ...this.#named(assignment, this.variables), origin: 'command line' }, this.variables)
  }

  /** Returns whether there is a makefile. */
  *read(): Steps<boolean> {
    const { cwd, files } = this.run
    const exists = (name: string) => this.#reader.exists(resolve(cwd, name))
    const names =
      files.length > 0 ? files.filter(exists) : ['GNUmakefile', 'makefile', 'Makefile'].filter(exists).slice(0, 1)
    for (const name of [...wordsOf(this.valueOf('MAKEFILES')), ...names]) yield* this.#include(name, '-include')
    this.rules.searchPaths.push({ pattern: '%', folders: wordsOf(this.valueOf('VPATH').replaceAll(':', ' ')) })
    this.rules.hasBuiltIns = builtIns(this.flags).rules
    return names.length > 0
  }

  /** The options that it was given or has set, which its sub-makes inherit. */
  get flags(): readonly string[] {
    return wordsOf(this.valueOf('MAKEFLAGS')).filter((word) => word.startsWith('-'))
  }

  valueOf(name: string): string {
    return this.expander.valueOf(name, this.variables)
  }

  /** The variables of a target, which its prerequisites inherit. */
  scopeOf(target: string, outer: MakeScope): MakeScope {
    const { targets, patterns } = this.#specific
    const candidates = this.#patternIndex.candidatesFor(target)
    this.#reader.spend(WORK.variable * (this.#patternIndex.lookups + candidates.length))
    const matching = candidates.filter((pattern) => stemIn(pattern, target))
    if (this.rules.prefersShortStems) matching.sort((a, b) => a.length - b.length)
    const ofPatterns = matching.flatMap((pattern) => patterns.get(pattern) ?? [])
    const assignments = [...ofPatterns, ...(targets.get(target) ?? [])]
    if (assignments.length === 0) return outer
    const scope = new MakeScope(outer)
    for (const assignment of assignments) {
      const { name, operator } = assignment
      const inherited = operator === '+=' && !scope.own.has(name) ? outer.get(name) : undefined
      // What a target appends is expanded when it is used, whatever the flavor of the variable.
      if (inherited?.isRecursive === false)
        scope.own.set(name, { ...inherited, value: escaped(inherited.value), isRecursive: true })
      this.#assign(assignment, scope)
    }
    return scope
  }

  /** The environment of a recipe. */
  environment(scope: MakeScope): Map<string, string> {
    const env = new Map<string, string>()
    const exportsAll = this.#exported.get('') ?? false
    for (const name of exportsAll ? this.variables.own.keys() : this.#exported.keys()) {
      const { value = '', origin } = scope.get(name) ?? {}
      if (name === '' || !(this.#exported.get(name) ?? (origin !== 'default' && /^\w+$/.test(name)))) continue
      env.set(name, origin === 'environment' ? value : this.expander.valueOf(name, scope))
    }
    return env.set('MAKELEVEL', `${Number(this.valueOf('MAKELEVEL')) + 1}`)
  }

  *#include(name: string, directive: string): Steps<void> {
    if (DEPENDENCY_FILE.test(name) || name.includes(UNKNOWN)) return
    const { cwd, flags } = this.run
    const paths = [name, ...(isAbsolute(name) ? [] : includeFolders(flags)).map((folder) => `${folder}/${name}`)]
    const path = paths.find((each) => this.#reader.exists(resolve(cwd, each)))
    if (path === undefined && directive === 'include') this.missing.push(resolve(cwd, name))
    const text = path === undefined ? undefined : this.#reader.text(resolve(cwd, path))
    if (path === undefined || text === undefined) return
    const value = withoutDotSlash(path)
    this.#assign({ name: 'MAKEFILE_LIST', operator: '+=', value, origin: 'file' }, this.variables)
    yield* this.#parse(text, this.variables)
  }

  *#parse(text: string, scope: MakeScope): Steps<void> {
    if (this.#depth >= BUILD_FILE_DEPTH_MAX) return
    this.#depth += 1
    const lines = this.#syntax.linesOf(text)
    const branches: Branch[] = []
    let recipe: string[] | undefined
    for (const next of lines) {
      const { raw } = next
      if (this.#reader.takesPause()) yield
      this.#reader.spend(WORK.line)
      const isActive = (branches.at(-1) ?? 'active') === 'active'
      if (raw.startsWith('\t') && recipe !== undefined) {
        if (isActive) recipe.push(raw.slice(1).replaceAll('\\\n\t', '\\\n'))
        continue
      }
      const { text: line, conditional, assignment, isDefinition } = parsed(next)
      if (conditional !== undefined) this.#branch(conditional, branches, scope)
      if (line === '' || conditional !== undefined) continue
      const value = isDefinition ? definition(lines) : undefined
      if (!isActive) continue
      recipe = undefined
      if (assignment === undefined) recipe = yield* this.#statement(line, scope)
      else this.#assign(this.#named(assignment, scope, value), this.variables, scope)
    }
    this.#depth -= 1
  }

  #branch({ word, rest }: Conditional, branches: Branch[], scope: MakeScope): void {
    if (word === 'endif') branches.pop()
    else if (word === 'else') {
      const next = conditionalIn(rest)
      if (branches.pop() !== 'waiting') branches.push('done')
      else if (next === undefined) branches.push('active')
      else this.#branch(next, branches, scope)
    } else if ((branches.at(-1) ?? 'active') !== 'active') branches.push('done')
    else branches.push(this.#holds(word, rest, scope) === word.startsWith('ifn') ? 'waiting' : 'active')
  }

  #holds(word: string, condition: string, scope: MakeScope): boolean {
    const expand = (text = '') => this.expander.expand(text, scope)
    if (word.endsWith('def')) return Boolean(scope.get(expand(condition).trim())?.value)
    const [left, right] = condition.startsWith('(')
      ? splitArguments(condition.slice(1, -1), 2).map((text, at) => (at === 0 ? text.trimEnd() : text.trimStart()))
      : (condition.match(/"[^"]*"|'[^']*'/g)?.map((text) => text.slice(1, -1)) ?? [])
    const [one, other] = [expand(left), expand(right)]
    this.isUncertain ||= one.includes(UNKNOWN) || other.includes(UNKNOWN)
    return one === other
  }

  #named(text: AssignmentText, scope: MakeScope, value = text.value): Assignment {
    const { modifiers, operator } = text
    const name = this.expander.expand(text.name, scope).trim()
    if (modifiers.includes('export')) this.#exported.set(name, true)
    return { name, operator, value, origin: modifiers.includes('override') ? 'override' : 'file' }
  }

  #assign({ name, operator, value, origin }: Assignment, into: MakeScope, scope = into): void {
    const old = into.get(name)
    const isProtected = origin === 'file' && (old?.origin === 'command line' || old?.origin === 'override')
    if (isProtected || (operator === '?=' && old !== undefined)) return
    const base = operator === '+=' ? old : undefined
    const isRecursive = base?.isRecursive ?? !/^[:!]/.test(operator)
    const text = isRecursive ? value : this.expander.expand(value, scope)
    const added = operator === '!=' ? shellOutput(text, { reader: this.#reader, cwd: this.run.cwd }) : text
    if (base !== undefined && added === '') return
    into.own.set(name, { value: base?.value ? `${base.value} ${added}` : added, isRecursive, origin })
  }

  /** Handles a directive or a rule. Returns the recipe that the following lines belong to. */
  *#statement(line: string, scope: MakeScope): Steps<string[] | undefined> {
    const [, directive, rest = ''] = /^([-s]?include|vpath|export|unexport|undefine)(?:\s+(.*))?$/s.exec(line) ?? []
    if (directive === undefined) return this.#rule(line, scope)
    const words = wordsOf(this.expander.expand(rest, scope))
    const [pattern = '', ...paths] = words
    if (directive.endsWith('include')) for (const name of this.#names(words)) yield* this.#include(name, directive)
    if (directive === 'vpath') this.rules.searchPaths.push({ pattern, folders: paths.flatMap((all) => all.split(':')) })
    if (directive.endsWith('export')) for (const name of rest === '' ? [''] : words) this.#export(name, directive)
    if (directive === 'undefine') this.variables.own.delete(pattern)
    return undefined
  }

  /** Naming a variable in `export` or `unexport` defines it. */
  #export(name: string, directive: string): void {
    const { own } = this.variables
    if (name !== '' && !own.has(name)) own.set(name, { value: '', isRecursive: false, origin: 'file' })
    this.#exported.set(name, directive === 'export')
  }

  #rule(line: string, scope: MakeScope): string[] | undefined {
    const expand = (text: string) => this.expander.expand(text, scope)
    const text = indexOutsideReferences(line, ':') < 0 ? escaped(expand(line)) : line
    const colon = indexOutsideReferences(text, ':')
    if (colon < 0) return undefined
    const targets = this.#names(wordsOf(expand(text.slice(0, colon).replace(/&$/, ''))))
    const rest = text.slice(colon).replace(/^:+\s*/, '')
    const semicolon = indexOutsideReferences(rest, ';')
    const head = semicolon < 0 ? rest : rest.slice(0, semicolon)
    const assigned = head.includes('=') ? assignmentIn(rest) : undefined
    if (assigned !== undefined) {
      const assignment = this.#named(assigned, scope)
      for (const target of targets) {
        const specific = this.#specific[target.includes('%') ? 'patterns' : 'targets']
        const inScope = () => (target.includes('%') ? scope : this.scopeOf(target, scope))
        const isSimple = assignment.operator.startsWith(':')
        const value = isSimple ? escaped(this.expander.expand(assignment.value, inScope())) : assignment.value
        if (target.includes('%') && !specific.has(target)) this.#patternIndex.add(target)
        specific.set(target, [...(specific.get(target) ?? []), { ...assignment, value }])
      }
      return undefined
    }
    const inline = rest.slice(semicolon + 1)
    // If the whole rule comes from a variable, only its recipe is expanded a second time.
    const recipe = semicolon < 0 ? [] : [text === line ? inline : expand(inline)]
    const [listed = '', pattern] = expand(head)
      .split(/:(?!\/)/)
      .reverse()
    const [normal = [], orderOnly = []] = listed.split('|').map((part) => this.#names(wordsOf(part)))
    this.#reader.spend(targets.length * (WORK.rule + (pattern === undefined ? 0 : listed.length)))
    for (const target of targets) {
      const stem = pattern === undefined ? undefined : stemIn(withoutDotSlash(pattern.trim()), target)
      const named = (names: readonly string[]) =>
        stem === undefined ? names : names.map((n) => withoutDotSlash(withStem(n, stem)))
      this.rules.add(target, { prerequisites: named(normal), orderOnly: named(orderOnly), recipe, stem })
      if (!/^\.[^/]*$|%/.test(target) && !this.variables.get('.DEFAULT_GOAL')?.value)
        this.variables.own.set('.DEFAULT_GOAL', { value: target, isRecursive: false, origin: 'file' })
    }
    return recipe
  }

  #names(words: readonly string[]): readonly string[] {
    const matches = (word: string) => (word.includes('*') ? globbed(this.#reader, this.run.cwd, word) : word)
    return words.flatMap(matches).map(withoutDotSlash)
  }
}

/** Text that expands to itself. */
function escaped(text: string): string {
  return text.replaceAll('$', '$$$$')
}
