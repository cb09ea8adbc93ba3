import { lazy } from '../../../base/collections/memoize.ts'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/limits/speculation-limits.ts'
import { UNKNOWN } from './build-file.ts'
import { TEXT_FUNCTIONS } from './make-functions.ts'
import { type MakeFolder, substituted, wordsOf } from './make-patterns.ts'
import { type MakeSyntax, type Reference, splitArguments } from './make-syntax.ts'

export interface MakeVariable {
  readonly value: string
  /** Whether it is expanded when it is used (`=`), rather than when it is set (`:=`). */
  readonly isRecursive: boolean
  readonly origin: 'default' | 'environment' | 'file' | 'command line' | 'override' | 'automatic'
}

/** Variables that hide those of an outer scope: a target's, a function's arguments, or the automatic ones. */
export class MakeScope {
  readonly own = new Map<string, MakeVariable>()
  /** The number of scopes around it. */
  readonly level: number
  readonly #outer: MakeScope | undefined

  constructor(outer?: MakeScope) {
    this.#outer = outer
    this.level = outer === undefined ? 0 : outer.level + 1
  }

  get(name: string): MakeVariable | undefined {
    return this.own.get(name) ?? this.#outer?.get(name)
  }

  /** The level of the scope that has a variable. */
  levelOf(name: string): number {
    return this.own.has(name) ? this.level : (this.#outer?.levelOf(name) ?? 0)
  }

  /** An inner scope with these values. */
  with(values: Iterable<readonly [name: string, value: string]>): MakeScope {
    const inner = new MakeScope(this)
    for (const [name, value] of values) inner.own.set(name, { value, isRecursive: false, origin: 'automatic' })
    return inner
  }

  /** Sets an automatic variable whose value is worked out when it is first used. */
  setLazily(name: string, compute: () => string): void {
    this.own.set(name, new LazyVariable(compute))
  }
}

/** A class, because V8 is slow to create an object literal with a getter, and each recipe has three. */
class LazyVariable implements MakeVariable {
  readonly isRecursive = false
  readonly origin = 'automatic'
  readonly #value: () => string

  constructor(compute: () => string) {
    this.#value = lazy(compute)
  }

  get value(): string {
    return this.#value()
  }
}

export interface MakeExpanderComponents extends MakeFolder {
  readonly syntax: MakeSyntax
  /** The environment of a real call. It reveals exported variables that only running a command would. */
  readonly seenEnv: ReadonlyMap<string, string>
  /** Reads text as a part of the makefile, for `$(eval)`. */
  readonly evaluate: (text: string, scope: MakeScope) => void
}

/** The least work that one reference counts as. */
const REFERENCE_WORK = 50
/** The numbers of arguments of the functions that expand their arguments themselves. */
const CONTROL_FUNCTIONS: ReadonlyMap<string, number> = new Map([
  ...['if', 'foreach'].map((name) => [name, 3] as const),
  ...['or', 'and', 'call'].map((name) => [name, Number.POSITIVE_INFINITY] as const),
  ...['value', 'origin', 'flavor', 'eval'].map((name) => [name, 1] as const),
])

/** Expands variables and functions as GNU make does, but runs no command and writes no file. */
export class MakeExpander {
  readonly #components: MakeExpanderComponents
  #depth = 0
  /** The number of arguments of the innermost `$(call)`, with those that it hides. */
  #argumentCount = 0
  /** The names that `$(call)` and `$(foreach)` have set. */
  readonly #parameters = new Set<string>()
  /** The lowest level at which the variable being expanded has looked one of them up. */
  #parameterLevel = Number.POSITIVE_INFINITY
  /** While a recipe is expanded, the values that depend on no parameter. A recipe may use its command many times. */
  #values: Map<string, string> | undefined

  constructor(components: MakeExpanderComponents) {
    this.#components = components
  }

  expand(text: string, scope: MakeScope): string {
    if (!text.includes('$')) return text
    return this.#depth > 0 ? this.#expand(text, scope) : this.#components.reader.atOnce(() => this.#expand(text, scope))
  }

  /** Expands a line of a recipe. `values` is shared by its lines. */
  expandRecipe(line: string, scope: MakeScope, values: Map<string, string>): string {
    this.#values = values
    try {
      return this.expand(line, scope)
    } finally {
      this.#values = undefined
    }
  }

  #expand(text: string, scope: MakeScope): string {
    if (this.#depth >= BUILD_FILE_DEPTH_MAX) return UNKNOWN
    this.#depth += 1
    try {
      const { references, rest } = this.#components.syntax.templateOf(text)
      let expanded = ''
      for (const reference of references) {
        const value = reference.inside === '$' ? '$' : this.#reference(reference, scope)
        this.#components.reader.spend(REFERENCE_WORK + reference.before.length + value.length)
        expanded += reference.before + value
      }
      return expanded + rest
    } finally {
      this.#depth -= 1
    }
  }

  valueOf(name: string, scope: MakeScope): string {
    if (name.includes(UNKNOWN)) return UNKNOWN
    const variable = this.#lookUp(name, scope)
    if (variable !== undefined) {
      const value = variable.isRecursive ? this.#recursiveValue(name, variable.value, scope) : variable.value
      return value === UNKNOWN ? (this.#components.seenEnv.get(name) ?? value) : value
    }
    if (!/^[@<^+?*][DF]$/.test(name)) return ''
    const files = `$(${name.charAt(0)})`
    return this.expand(name.endsWith('D') ? `$(patsubst %/,%,$(dir ${files}))` : `$(notdir ${files})`, scope)
  }

  #lookUp(name: string, scope: MakeScope): MakeVariable | undefined {
    if (this.#parameters.has(name)) this.#parameterLevel = Math.min(this.#parameterLevel, scope.levelOf(name))
    return scope.get(name)
  }

  #recursiveValue(name: string, text: string, scope: MakeScope): string {
    const known = this.#values?.get(name)
    if (known !== undefined) return known
    const [outer, parameters] = [this.#parameterLevel, this.#parameters.size]
    this.#parameterLevel = Number.POSITIVE_INFINITY
    const value = this.expand(text, scope)
    if (this.#parameterLevel > scope.level && this.#parameters.size === parameters) this.#values?.set(name, value)
    this.#parameterLevel = Math.min(outer, this.#parameterLevel)
    return value
  }

  #withParameters(scope: MakeScope, values: readonly (readonly [name: string, value: string])[]): MakeScope {
    for (const [name] of values) {
      if (this.#parameters.has(name)) continue
      this.#parameters.add(name)
      this.#values?.clear()
    }
    return scope.with(values)
  }

  #reference({ inside, call }: Reference, scope: MakeScope): string {
    const plain = call && TEXT_FUNCTIONS.get(call.name)
    const count = call && (plain?.args ?? CONTROL_FUNCTIONS.get(call.name))
    if (call !== undefined && count !== undefined) {
      call.args ??= splitArguments(call.text, count)
      if (plain === undefined) return this.#control(call.name, call.args, scope)
      const args = call.args.map((arg) => this.expand(arg, scope))
      this.#components.reader.spend(call.text.length)
      return plain.apply(args, this.#components)
    }
    const whole = this.expand(inside, scope)
    const [, variable, from = '', to = ''] = (whole.includes(':') && /^([^:]*):([^=]*)=(.*)$/s.exec(whole)) || []
    if (variable === undefined) return this.valueOf(whole, scope)
    const percent = from.includes('%') ? '' : '%'
    return substituted(percent + from, percent + to, this.valueOf(variable, scope))
  }

  #control(name: string, args: readonly string[], scope: MakeScope): string {
    const expand = (arg = '') => this.expand(arg, scope)
    const [first = '', second, third = ''] = args
    switch (name) {
      case 'if':
        return expand(expand(first.trim()) === '' ? third : second)
      case 'or':
      case 'and': {
        let value = ''
        for (const arg of args) {
          value = expand(arg.trim())
          if ((value === '') === (name === 'and')) break
        }
        return value
      }
      case 'foreach': {
        const each = expand(first).trim()
        const bodyFor = (word: string) => {
          this.#components.reader.spend(REFERENCE_WORK)
          return this.expand(third, this.#withParameters(scope, [[each, word]]))
        }
        return wordsOf(expand(second)).map(bodyFor).join(' ')
      }
      case 'call':
        return this.#call(args.map(expand), scope)
      case 'value':
        return this.#lookUp(expand(first), scope)?.value ?? ''
      case 'origin':
        return this.#lookUp(expand(first), scope)?.origin ?? 'undefined'
      case 'flavor': {
        const variable = this.#lookUp(expand(first), scope)
        return variable === undefined ? 'undefined' : variable.isRecursive ? 'recursive' : 'simple'
      }
      default: {
        const text = expand(first)
        this.#values?.clear() // Any variable may change.
        this.#values = undefined
        this.#components.evaluate(text, scope)
        return ''
      }
    }
  }

  #call([called = '', ...args]: readonly string[], scope: MakeScope): string {
    const [name, outer] = [called.trim(), this.#argumentCount]
    // Unused numbers hide the arguments of an outer call.
    this.#argumentCount = Math.max(outer, args.length)
    const numbered: [string, string][] = [['0', name]]
    for (let at = 0; at < this.#argumentCount; at += 1) numbered.push([`${at + 1}`, args[at] ?? ''])
    const value = this.valueOf(name, this.#withParameters(scope, numbered))
    this.#argumentCount = outer
    return value
  }
}
