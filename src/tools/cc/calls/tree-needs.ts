import type { LocalReason } from '../../../action/local-reason.ts'
import { inFolder } from '../../../base/file-name.ts'
import { FAMILIES } from '../families/families.ts'
import { sanitizerLists } from '../includes/sanitizer-lists.ts'
import { compilesCxx } from './call-target.ts'
import type { CommandLine } from './command-line.ts'
import type { CompilerCall, DependencyOutput, Language } from './invocation.ts'
import type { FileReader } from './local-files.ts'
import { isPreprocessed } from './source-language.ts'

/** Why a compile needs an input tree and cannot use preprocessed mode, if it does. */
export function treeNeed(
  call: CompilerCall,
  files: FileReader,
  line: CommandLine,
  language: Language,
  dependency: DependencyOutput | undefined,
): LocalReason | undefined {
  return (
    line.needsTree ??
    precompiledNeed(call, files, line) ??
    sanitizerNeed(call, line) ??
    warningNeed(call, language, dependency, line)
  )
}

/** `-include x.h` uses `x.h.gch` or `x.h.pch` instead if one exists, which changes the dependency file. */
function precompiledNeed(
  { cwd }: CompilerCall,
  files: FileReader,
  { forcedIncludes }: CommandLine,
): LocalReason | undefined {
  const taken = forcedIncludes.some((header) => {
    const path = inFolder(cwd, header)
    return files.exists(`${path}.gch`) || files.exists(`${path}.pch`)
  })
  return taken ? 'precompiled-header' : undefined
}

/** clang reads its own sanitizer ignore lists, and only an input tree shows whether the worker has the same ones. */
function sanitizerNeed({ family }: CompilerCall, { options }: CommandLine): LocalReason | undefined {
  return FAMILIES[family].includes.readsImplicitInputs && sanitizerLists(options).length > 0 ? 'extra-input' : undefined
}

/**
 * clang warns about options that are unused for preprocessed sources, and about `.c` files passed to its C++ driver.
 * Preprocessed mode would lose both warnings.
 */
function warningNeed(
  call: CompilerCall,
  language: Language,
  dependency: DependencyOutput | undefined,
  { options, explicitLanguage, sources }: CommandLine,
): LocalReason | undefined {
  if (!FAMILIES[call.family].driver.warnsOfUnusedOptions) return undefined
  if (isPreprocessed(language)) {
    const pointless = options.some(({ stage }) => stage === 'preprocess' || stage === 'macro' || stage === 'link')
    return pointless || dependency !== undefined ? 'unknown-option' : undefined
  }
  const named = sources[0]?.name.endsWith('.c') && explicitLanguage === undefined
  return named && compilesCxx(call) ? 'unknown-language' : undefined
}
