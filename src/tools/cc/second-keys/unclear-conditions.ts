import type { OpenedFile, PrintedMacro } from './read-text.ts'

/** The compiler proper answers these from the declarations that it has seen, and the preprocessor alone has seen none. */
const TESTS = ['__has_builtin', '__has_constexpr_builtin', '__is_identifier']

/** gcc declares the builtins of an instruction set when a pragma or an attribute first selects it. */
const SELECTS_TARGET = /\bGCC[ \t]+target\b|\b(?:__)?target(?:_clones|_version)?(?:__)?\s*\(\s*"/

export interface ConditionsInit {
  /** The preprocessed text, with its files and macros. */
  readonly text: string
  readonly files: readonly OpenedFile[]
  readonly macros: readonly PrintedMacro[]
  readonly declaresBuiltinsLate: boolean
}

/** Whether the compiler may take other branches than the preprocessor has. */
export function hasUnclearCondition({ text, files, macros, declaresBuiltinsLate }: ConditionsInit): boolean {
  const tests = new Set(TESTS)
  for (const test of tests)
    for (const { name, text } of macros) if (text.includes(test) && passesOn(text, test)) tests.add(name)
  const users = (test: string) => files.filter(({ facts }) => facts.words().has(test))
  if (declaresBuiltinsLate && tests.values().some((test) => users(test).length > 0) && SELECTS_TARGET.test(text))
    return true
  return tests.values().some((test) => users(test).some(({ facts }) => facts.matchesOutsideMacros(openTest(test))))
}

/** The operand in a function-like macro may be its parameter, whatever its name. */
function passesOn(definition: string, test: string): boolean {
  const [head = '', parameters] = /^#\w+ [^\s(]+(\(.*?\))?/.exec(definition) ?? []
  const body = definition.slice(head.length)
  return parameters === undefined ? openTest(test).test(body) : body.split(/[^\w$]+/).includes(test)
}

/** Matches a use of a test, unless its operand is a reserved name, which no program declares. */
function openTest(test: string): RegExp {
  const name = RegExp.escape(test)
  return new RegExp(`${name}\\b(?<!(?:\\w|(?:ifn?def|defined)[ \\t(]{1,9})${name})(?![ \\t]*\\([ \\t]*_[_A-Z])`)
}
