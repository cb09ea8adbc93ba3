import type { LocalReason } from '../../../action/local-reason.ts'
import { firstGuarded } from '../../../action/shown-paths.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { NEEDS_TREE } from '../cause-advice.ts'
import { FAMILIES } from '../families/families.ts'
import { sanitizerLists } from '../includes/sanitizer-lists.ts'
import { compilesCxx } from './call-target.ts'
import type { ParsedCall } from './classified-line.ts'
import { CAUSE_MAX_LENGTH, type CompileInvocation, type OptionTrait } from './invocation.ts'
import { isPreprocessed } from './source-language.ts'

type Compile = ParsedCall & Pick<CompileInvocation, 'language' | 'dependency'>

/** Why a compile needs an input tree and cannot use preprocessed mode, if it does. */
export function treeNeed(compile: Compile): TreeNeed {
  const { needsTree, treeCause } = compile.line
  if (needsTree !== undefined) return { needsTree, treeCause }
  const need = precompiledNeed(compile) ?? sanitizerNeed(compile) ?? installedNeed(compile)
  return need ?? preprocessorNeed(compile) ?? warningNeed(compile) ?? { needsTree }
}

type TreeNeed = Pick<CompileInvocation, 'needsTree' | 'treeCause'>

/** What to name if a compile stays local because preprocessed mode cannot reproduce it, by the reason that it then gets. */
export function treeCauses(invocation: CompileInvocation): Partial<Record<LocalReason, string>> {
  const { family, options, needsTree, specs, treeCause = specs && 'a specs file' } = invocation
  const optionWith = (wanted: OptionTrait) => options.find(({ trait }) => trait === wanted)?.args.join(' ')
  const losesMacros = FAMILIES[family].preprocessed.method === 'rewrite-includes'
  const unfit = optionWith('resolves-macros') ?? (losesMacros ? optionWith('forced-macros') : undefined)
  const causes = needsTree ? { [needsTree]: treeCause } : { 'host-specific': optionWith('sdk'), 'text-unfit': unfit }
  return Object.fromEntries(
    Object.entries(causes).flatMap(([reason, cause]) =>
      cause ? [[reason, cause.slice(0, CAUSE_MAX_LENGTH) + NEEDS_TREE]] : [],
    ),
  )
}

/** `-include x.h` uses `x.h.gch` or `x.h.pch` instead if one exists, which changes the dependency file. */
function precompiledNeed({ call: { cwd }, files, line: { forcedIncludes } }: Compile): TreeNeed | undefined {
  const taken = forcedIncludes.find((header) => {
    const path = inFolder(cwd, header)
    return files.exists(`${path}.gch`) || files.exists(`${path}.pch`)
  })
  return taken === undefined ? undefined : { needsTree: 'precompiled-header', treeCause: `the precompiled ${taken}` }
}

/** A worker can compile its own copy of a source in a system directory, but puts no preprocessed source in its place. */
function installedNeed({ call: { cwd }, line: { sources } }: Compile): TreeNeed | undefined {
  const names = sources.map(({ name }) => name)
  const source = firstGuarded(cwd, names)
  return source === undefined ? undefined : { needsTree: 'system-folder', treeCause: source }
}

/** Even with `-fpreprocessed`, gcc writes a dependency file and checks the preprocessor's options, which text goes without. */
function preprocessorNeed({ line: { options }, dependency }: Compile): TreeNeed | undefined {
  if (!options.some(({ trait }) => trait === 'preprocessed-input')) return undefined
  const args = dependency?.args ?? options.find(({ stage }) => stage === 'preprocess' || stage === 'macro')?.args
  return args && { needsTree: 'text-unfit', treeCause: `${args[0]} with -fpreprocessed` }
}

/** clang reads its own sanitizer ignore lists, and only an input tree shows whether the worker has the same ones. */
function sanitizerNeed({ call: { family }, line: { options } }: Compile): TreeNeed | undefined {
  if (!FAMILIES[family].includes.readsImplicitInputs) return undefined
  const sanitizer = options.find((option) => sanitizerLists([option]).length > 0)
  return sanitizer && { needsTree: 'extra-input', treeCause: sanitizer.args.join(' ') }
}

/**
 * clang warns about options that are unused for preprocessed sources, and about `.c` files passed to its C++ driver.
 * Preprocessed mode would lose both warnings.
 */
function warningNeed({ call, line, language, dependency }: Compile): TreeNeed | undefined {
  const { options, explicitLanguage, sources } = line
  if (!FAMILIES[call.family].driver.warnsOfUnusedOptions) return undefined
  if (isPreprocessed(language)) {
    const pointless = options.some(({ stage }) => stage === 'preprocess' || stage === 'macro' || stage === 'link')
    return pointless || dependency !== undefined
      ? { needsTree: 'unknown-option', treeCause: 'the warning about unused options' }
      : undefined
  }
  const named = sources[0]?.name.endsWith('.c') && explicitLanguage === undefined
  return named && compilesCxx(call)
    ? { needsTree: 'unknown-language', treeCause: 'the warning about compiling C as C++' }
    : undefined
}
