import { isFileName } from '../../../base/paths/file-name.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import { inputKind } from './source-language.ts'

/** The sources on a command line whose compiler, options or language may be unknown. A good guess, for reports only. */
export function namedSources(args: readonly string[]): readonly string[] {
  const sources: string[] = []
  let language: string | undefined
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (isFileName(arg)) {
      if (!('linkerInput' in inputKind(arg, language, false))) sources.push(arg)
      continue
    }
    const matches = Object.values(FAMILIES).flatMap(({ driver }) => matchOption(driver.options, args, at) ?? [])
    const chosen = matches.find(({ meaning }) => 'role' in meaning && meaning.role === 'language')?.value
    if (chosen !== undefined) language = chosen === 'none' ? undefined : chosen
    if (matches.some(({ argCount }) => argCount === 2)) at += 1
  }
  return sources
}
