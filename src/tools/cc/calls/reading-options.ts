import { FAMILIES } from '../families/families.ts'
import { matchOption, type OptionMatch } from '../option-allowlist/option.ts'
import type { CompileInvocation } from './invocation.ts'

/** Leaves out the options for the linker, and those that write a file. They do not affect the preprocessor. */
export function readingOptions(invocation: CompileInvocation): readonly string[] {
  return invocation.options.flatMap(({ stage, args }) =>
    stage === 'link' || writesFile(optionIn(invocation, args)) ? [] : args,
  )
}

/** The allowlist's row for one of a compile's options. */
export function optionIn({ family }: CompileInvocation, args: readonly string[]): OptionMatch | undefined {
  return matchOption(FAMILIES[family].driver.options, args, 0)
}

function writesFile(match: OptionMatch | undefined): boolean {
  if (match === undefined || 'local' in match.meaning) return false
  const { meaning, name } = match
  if ('role' in meaning && meaning.role === 'modules') return /^-f(?:deps-|module-output)/.test(name)
  return 'role' in meaning ? meaning.role === 'time-trace' : meaning.writes !== undefined || meaning.names === 'output'
}

/** The arguments of a compile's options. Unless the call links, those for the linker stay, so that clang still warns of them. */
export function argsWithoutLink({ mode, options }: CompileInvocation): readonly string[] {
  return options.flatMap(({ stage, args }) => (mode === 'link' && stage === 'link' ? [] : args))
}
