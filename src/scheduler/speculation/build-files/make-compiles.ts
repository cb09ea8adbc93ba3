import { resolve } from 'node:path'
import { withSuffix } from '../../../base/file-name.ts'
import { programName } from '../../../base/program-name.ts'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/speculation-limits.ts'
import { type BuildFileReader, grouped, type ListedCompile, type Steps, UNKNOWN } from './build-file.ts'
import type { MakeScope } from './make-expansion.ts'
import { wordsOf } from './make-patterns.ts'
import type { MakeRule } from './make-rules.ts'
import { Makefile, type MakeRun } from './makefile.ts'
import { compileIn, isSource, type ShellCommand, shellCommands } from './shell-commands.ts'

/** A run of make whose makefile has been read. */
interface Opened {
  readonly run: MakeRun
  readonly makefile: Makefile
  readonly visited: Set<string>
}

/** Each makefile stays in memory with its variables, so only some thousands may be opened. */
const MAKEFILE_WORK = 50_000
const OBJECT = /\.(?:l?o|obj)$/
const SPECIAL_TARGET = /^\.[A-Z_]+$/
/** What tells make to hide a line or ignore its errors. A continued line has none. */
const RECIPE_PREFIX = /(?<!\\\n)^[ \t@+-]+/gm

/** Lists the compiles of a make in the order in which it would start them, and follows it into sub-makes. */
export class MakeCompiles {
  readonly compiles: ListedCompile[] = []
  /** Sub-makes whose makefile does not exist yet. */
  readonly unconfigured: MakeRun[] = []
  readonly #reader: BuildFileReader
  readonly #opened = new Map<string, Opened | undefined>()
  #depth = 0

  constructor(reader: BuildFileReader) {
    this.#reader = reader
  }

  /** Adds the compiles that a run's goals need. Returns those that are in no group yet. */
  *add(run: MakeRun): Steps<readonly ListedCompile[]> {
    const opened = yield* this.#open(run)
    if (opened === undefined) {
      this.unconfigured.push(run)
      return []
    }
    const { makefile } = opened
    const goals = run.goals.length > 0 ? run.goals : wordsOf(makefile.valueOf('.DEFAULT_GOAL'))
    return yield* this.#visitAll(opened, goals, makefile.variables)
  }

  /** Adds the compiles of all other targets of a run's makefile. */
  *addOthers(run: MakeRun): Steps<void> {
    const opened = yield* this.#open(run)
    if (opened === undefined) return
    const { rules, variables } = opened.makefile
    const objectsOf = (target: string) => rules.ruleFor(target)?.prerequisites.filter((name) => OBJECT.test(name)) ?? []
    const sizes = new Map<string, number>()
    for (const target of rules.targets.filter((name) => !SPECIAL_TARGET.test(name))) {
      sizes.set(target, objectsOf(target).length)
      yield
    }
    // Lists come first, so that an object is reached through its list and not by itself.
    for (const [target] of [...sizes].sort(([, a], [, b]) => b - a)) yield* this.#visit(opened, target, variables)
  }

  *#open(run: MakeRun): Steps<Opened | undefined> {
    const id = JSON.stringify([run.cwd, run.files, run.overrides])
    if (!this.#opened.has(id)) {
      this.#reader.spend(MAKEFILE_WORK)
      const makefile = new Makefile(this.#reader, run)
      const exists = yield* makefile.read()
      this.#opened.set(id, exists ? { run, makefile, visited: new Set() } : undefined)
    }
    return this.#opened.get(id)
  }

  *#visitAll(opened: Opened, targets: readonly string[], scope: MakeScope): Steps<readonly ListedCompile[]> {
    const found: (readonly ListedCompile[])[] = []
    for (const target of targets) found.push(yield* this.#visit(opened, target, scope))
    return found.flat()
  }

  *#visit(opened: Opened, target: string, outer: MakeScope): Steps<readonly ListedCompile[]> {
    const { makefile, visited, run } = opened
    if (visited.has(target) || target.includes(UNKNOWN) || this.#depth >= BUILD_FILE_DEPTH_MAX) return []
    visited.add(target)
    yield
    const { rules } = makefile
    const rule =
      rules.ruleFor(target) ?? (rules.has('.DEFAULT') && !rules.located(target) ? rules.ruleFor('.DEFAULT') : undefined)
    if (rule === undefined) return []
    this.#depth += 1
    const scope = makefile.scopeOf(target, outer)
    const needed = yield* this.#visitAll(opened, [...rule.prerequisites, ...rule.orderOnly], scope)
    const own = yield* this.#followRecipe(opened, target, rule, scope)
    this.#depth -= 1
    return grouped([...needed, ...own], resolve(run.cwd, target))
  }

  *#followRecipe(opened: Opened, target: string, rule: MakeRule, outer: MakeScope): Steps<readonly ListedCompile[]> {
    const { makefile, run } = opened
    const files = rule.recipe.length === 0 ? [] : rule.prerequisites
    const named = files.map((name, at) => ((at === 0 || isSource(name)) && makefile.rules.located(name)) || name)
    const all = [...new Set(named)].join(' ')
    const automatic = { '@': target, '<': named[0] ?? '', '^': all, '+': all, '?': all }
    const scope = outer.with(Object.entries({ ...automatic, '*': rule.stem ?? withSuffix(target, '') }))
    const found: (readonly ListedCompile[])[] = []
    for (const line of rule.recipe) {
      const script = makefile.expander.expand(line, scope).replace(RECIPE_PREFIX, '')
      for (const command of shellCommands(script, run.cwd)) {
        const [program, sourced = UNKNOWN] = command.words
        if (program === '.' || program === 'source') this.#reader.checkScript(resolve(command.cwd ?? '', sourced))
        const compile = compileIn(command, { source: named.find(isSource), output: target })
        if (compile !== undefined) {
          const listed = { ...compile, origin: makefile, isUncertain: makefile.isUncertain }
          this.compiles.push(listed)
          found.push([listed])
        }
        for (const inner of subMakes(opened, command, target, scope)) found.push(yield* this.add(inner))
      }
    }
    return found.flat()
  }
}

/** The runs of make that a command starts. */
function subMakes({ makefile, run }: Opened, command: ShellCommand, target: string, scope: MakeScope): MakeRun[] {
  const [program = '', ...args] = command.words
  if (!isMake(program)) return []
  const outer = { ...run, env: makefile.environment(scope) }
  const given = command.cwd === undefined ? undefined : makeRunOf(args, { ...outer, cwd: command.cwd })
  if (given !== undefined) return command.isConditional ? [] : [given]
  // A loop over directories, which automake and most other makefiles take from this variable.
  const folders = wordsOf(makefile.valueOf('SUBDIRS')).filter((folder) => !folder.includes(UNKNOWN))
  const [, goal] = /^(.*)-recursive$/.exec(target) ?? []
  const runIn = (folder: string): MakeRun =>
    folder === '.' && goal !== undefined
      ? { ...outer, goals: [`${goal}-am`] }
      : { ...outer, cwd: resolve(run.cwd, folder), files: [], goals: goal === undefined ? [] : [goal] }
  return (goal === undefined ? folders : [...folders, '.']).map(runIn)
}

export function isMake(program: string): boolean {
  return /^(?:g|mingw32-)?make$/.test(programName(program))
}

/** `-C` or `-f`, possibly after options that take no value, as in `-sC`. */
const FOLDER_OR_FILE = /^(?:-[bBeikrRsSw]*[Cf]|--(?:directory|file|makefile)=?)/

/** The run that make's arguments ask for. Undefined if its directory or makefile is unknown. */
export function makeRunOf(args: readonly string[], outer: Omit<MakeRun, 'files' | 'goals'>): MakeRun | undefined {
  const folders: string[] = []
  const files: string[] = []
  const goals: string[] = []
  const overrides = [...outer.overrides]
  const words = args.values()
  for (const word of words) {
    const [option] = FOLDER_OR_FILE.exec(word) ?? []
    if (option !== undefined) {
      const value = word.slice(option.length) || (words.next().value ?? UNKNOWN)
      const list = /C$|^--directory/.test(option) ? folders : files
      list.push(value)
    } else if (/^[\w.]+[:+?]?=/.test(word)) overrides.push(word)
    else if (!/^(?:-|[\d.]+$)/.test(word)) goals.push(word)
  }
  if ([...folders, ...files].includes(UNKNOWN) || (goals.length > 0 && goals.every((goal) => goal === UNKNOWN)))
    return undefined
  return { cwd: resolve(outer.cwd, ...folders), files, goals, overrides, env: outer.env }
}
