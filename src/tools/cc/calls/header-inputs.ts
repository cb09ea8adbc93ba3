import { FAMILIES } from '../families/families.ts'
import type { CommandLine } from './classified-line.ts'
import { hasDependencyOptions } from './dependency-options.ts'
import type { CompilerCall } from './invocation.ts'
import { inputKind } from './source-language.ts'

/** The output of `-c a.h`. Undefined if the call writes further files, whose names do not follow from that one. */
export function defaultPrecompiledName(
  { family }: CompilerCall,
  { sources: [header], dependencies, suffixes, namedOutputs }: CommandLine,
): string | undefined {
  const { defaultSuffix } = FAMILIES[family].precompiled
  if (hasDependencyOptions(dependencies) || suffixes.length + namedOutputs.length > 0) return undefined
  return header && defaultSuffix && header.name + defaultSuffix
}

/**
 * The headers that follow a call's last source, as in `*.c *.h` or make's `$^`, if a later call can precompile them.
 * An earlier header is different, because the sources behind it may read its precompiled form.
 */
export function trailingHeaders({ args, family }: CompilerCall, { sources }: CommandLine): readonly string[] {
  // clang may call an option unused once the sources are gone.
  if (FAMILIES[family].driver.warnsOfUnusedOptions || args.some((arg) => /^-(?:x|-language)/.test(arg))) return []
  const names = sources.map(({ name }) => name)
  const last = names.findLastIndex((name) => !('header' in inputKind(name, undefined, false)))
  return last < 0 ? [] : names.slice(last + 1)
}
