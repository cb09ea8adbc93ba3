import { dirname, resolve } from 'node:path'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/limits/speculation-limits.ts'
import { withSuffix } from '../../../base/paths/file-name.ts'
import { type BuildFileReader, grouped, type ListedCompile, refusePrivate, type Steps, UNKNOWN } from './build-file.ts'
import type { MakeScope } from './make-expansion.ts'
import { wordsOf } from './make-patterns.ts'
import type { MakeRule } from './make-rules.ts'
import { isMake, type MakeRun, makeRunOf } from './make-run.ts'
import type { Makefile } from './makefile.ts'
import { compileIn, isSource, type ShellCommand, shellCommands } from './shell-commands.ts'

/** A run of make whose makefile has not been read. */
export interface SubMake {
  readonly run: MakeRun
  readonly env: () => ReadonlyMap<string, string>
  /** The paths that its command names. Its outputs are probably below one of them. */
  readonly places: readonly string[]
  /** Whether the goals need it. */
  readonly isNeeded: boolean
}

export type MakeStep = ListedCompile | SubMake

const OBJECT = /\.(?:l?o|obj)$/
const SPECIAL_TARGET = /^\.[A-Z_]+$/
/** What tells make to hide a line or ignore its errors. A continued line has none. */
const RECIPE_PREFIX = /(?<!\\\n)^[ \t@+-]+/gm
/** The work of splitting a script into commands, for each character. */
const SCRIPT_WORK = 4

/** Lists the compiles and sub-makes of one run of make, in the order in which it would start them. */
export class MakeCompiles {
  readonly steps: MakeStep[] = []
  readonly #reader: BuildFileReader
  readonly #makefile: Makefile
  readonly #run: MakeRun
  readonly #origin: object
  readonly #visited = new Set<string>()
  readonly #checked = new Set<string>()
  #isNeeded = true
  #depth = 0

  constructor(reader: BuildFileReader, makefile: Makefile, origin: object) {
    this.#reader = reader
    this.#makefile = makefile
    this.#run = makefile.run
    this.#origin = origin
  }

  /** Adds what the run's goals need. */
  *addGoals(): Steps<void> {
    const { goals } = this.#run
    const targets = goals.length > 0 ? goals : wordsOf(this.#makefile.valueOf('.DEFAULT_GOAL'))
    yield* this.#visitAll(targets, this.#makefile.variables)
  }

  /** Adds what all other targets need. */
  *addOthers(): Steps<void> {
    const { rules, variables } = this.#makefile
    const objectsOf = (target: string) => rules.ruleFor(target)?.prerequisites.filter((name) => OBJECT.test(name)) ?? []
    const sizes = new Map<string, number>()
    for (const target of rules.targets.filter((name) => !SPECIAL_TARGET.test(name))) {
      sizes.set(target, objectsOf(target).length)
      if (this.#reader.takesPause()) yield
    }
    this.#isNeeded = false
    // Lists come first, so that an object is reached through its list and not by itself.
    const targets = [...sizes].sort(([, a], [, b]) => b - a).map(([target]) => target)
    yield* this.#visitAll(targets, variables)
  }

  /** Returns the compiles that are in no group yet. */
  *#visitAll(targets: readonly string[], scope: MakeScope): Steps<readonly ListedCompile[]> {
    const found: (readonly ListedCompile[])[] = []
    for (const target of targets) if (!this.#visited.has(target)) found.push(yield* this.#visit(target, scope))
    return found.flat()
  }

  /** make passes over intermediate targets at first, and only makes the other targets that they need. */
  *#check(targets: readonly string[], scope: MakeScope): Steps<readonly ListedCompile[]> {
    const { rules } = this.#makefile
    if (!rules.has('.SECONDARY') || this.#depth >= BUILD_FILE_DEPTH_MAX) return []
    const found: (readonly ListedCompile[])[] = []
    this.#depth += 1
    for (const target of targets) {
      if (this.#visited.has(target) || this.#checked.has(target)) continue
      if (rules.isSecondary(target)) {
        this.#checked.add(target)
        if (this.#reader.takesPause()) yield
        found.push(yield* this.#check(rules.ruleFor(target)?.inOrder ?? [], this.#makefile.scopeOf(target, scope)))
      } else found.push(yield* this.#visit(target, scope))
    }
    this.#depth -= 1
    return found.flat()
  }

  *#visit(target: string, outer: MakeScope): Steps<readonly ListedCompile[]> {
    if (target.includes(UNKNOWN) || this.#depth >= BUILD_FILE_DEPTH_MAX) return []
    this.#visited.add(target)
    if (this.#reader.takesPause()) yield
    const { rules } = this.#makefile
    const rule =
      rules.ruleFor(target) ?? (rules.has('.DEFAULT') && !rules.located(target) ? rules.ruleFor('.DEFAULT') : undefined)
    if (rule === undefined) return []
    this.#depth += 1
    const scope = this.#makefile.scopeOf(target, outer)
    const needed = [...(yield* this.#check(rule.inOrder, scope)), ...(yield* this.#visitAll(rule.inOrder, scope))]
    const own = rule.recipe.length === 0 ? [] : this.#followRecipe(target, rule, scope)
    this.#depth -= 1
    const compiles = [...needed, ...own]
    return compiles.length < 2 ? compiles : grouped(compiles, resolve(this.#run.cwd, target))
  }

  #followRecipe(target: string, rule: MakeRule, outer: MakeScope): readonly ListedCompile[] {
    const { rules, expander, isUncertain } = this.#makefile
    const { prerequisites, orderOnly, stem = withSuffix(target, '') } = rule
    const located = (name: string) => (rules.searchPaths.length > 0 && rules.located(name)) || name
    const [first, source] = [prerequisites[0], prerequisites.find(isSource)].map((name) => name && located(name))
    const scope = outer.with(Object.entries({ '@': target, '<': first ?? '', '|': orderOnly.join(' '), '*': stem }))
    // An object may depend on thousands of headers, and its recipe seldom names them.
    const named = () => prerequisites.map((name, at) => (at === 0 || isSource(name) ? located(name) : name))
    scope.setLazily('+', () => named().join(' '))
    for (const name of ['^', '?']) scope.setLazily(name, () => [...new Set(named())].join(' '))
    const files = { source, output: target }
    const values = new Map<string, string>()
    const found: ListedCompile[] = []
    for (const line of rule.recipe) {
      const script = expander.expandRecipe(line, scope, values).replace(RECIPE_PREFIX, '')
      refusePrivate(script)
      this.#reader.spend(SCRIPT_WORK * script.length)
      for (const command of shellCommands(script, this.#run.cwd)) {
        const [program = '', sourced = UNKNOWN] = command.words
        if (program === '.' || program === 'source') this.#reader.checkScript(resolve(command.cwd ?? '', sourced))
        if (isMake(program)) this.#addSubMakes(command, target, scope)
        const compile = compileIn(command, files)
        if (compile === undefined) continue
        const listed = { ...this.#reader.listed(compile, this.#origin), isUncertain }
        if (rules.has('.NOTPARALLEL')) listed.isInPool = true
        this.steps.push(listed)
        found.push(listed)
      }
    }
    return found
  }

  #addSubMakes(command: ShellCommand, target: string, scope: MakeScope): void {
    const env = () => {
      const all = this.#makefile.environment(scope)
      for (const word of command.variables) all.set(word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1))
      return all
    }
    for (const run of this.#runsOf(command, target)) {
      const values = command.words.flatMap((word) => /=(.+)$/.exec(word)?.[1] ?? [])
      const folders = [...run.files, ...run.goals].map((name) => dirname(name)).filter((folder) => folder !== '.')
      const names = [...values, ...folders, ...run.goals, ...(run.cwd === this.#run.cwd ? [] : ['.'])]
      this.steps.push({ run, env, places: names.map((name) => resolve(run.cwd, name)), isNeeded: this.#isNeeded })
    }
  }

  /** The runs of make that a command starts. */
  #runsOf({ cwd, words, isConditional }: ShellCommand, target: string): readonly MakeRun[] {
    const outer = { ...this.#run, flags: this.#makefile.flags }
    const given = cwd === undefined ? undefined : makeRunOf(words.slice(1), { ...outer, cwd })
    if (given !== undefined) return isConditional ? [] : [given]
    // A loop over directories, which automake and most other makefiles take from this variable.
    const folders = wordsOf(this.#makefile.valueOf('SUBDIRS')).filter((folder) => !folder.includes(UNKNOWN))
    const [, goal] = /^(.*)-recursive$/.exec(target) ?? []
    const runIn = (folder: string): MakeRun =>
      folder === '.' && goal !== undefined
        ? { ...outer, goals: [`${goal}-am`] }
        : { ...outer, cwd: resolve(outer.cwd, folder), files: [], goals: goal === undefined ? [] : [goal] }
    return (goal === undefined ? folders : [...folders, '.']).map(runIn)
  }
}
