import { posix } from 'node:path'
import { isInstalled } from '../../../action/shown-paths.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import { ADVICE_DIRECTORIES_MAX, type SharingAdvice } from '../../../cache/miss-reason.ts'
import type { FoundElsewhere } from '../../../cache/previous-actions.ts'
import { FAMILIES } from '../families/families.ts'
import { type DirectoryFacts, hasDebugInfo, mappedFolders, namesFiles } from '../keys/movable.ts'
import type { SharingObstacle } from '../keys/movable-directories.ts'
import { hasUnmappedFunctionNames, isProved, mappedNames } from '../keys/prefix-maps.ts'
import { isTemporary } from '../keys/temporary-directories.ts'
import { definedMacro } from '../keys/unused-macros.ts'

/** All that keeps other checkouts from sharing a compile's result, and what to do. `root` is the directory that its key omits. */
export function sharingAdvice(
  compileFacts: DirectoryFacts,
  root: string | undefined,
  found: FoundElsewhere,
  all: readonly SharingObstacle[],
): SharingAdvice | undefined {
  const { options } = compileFacts.invocation
  const recordsPaths =
    (hasDebugInfo(options) && !compileFacts.sharesDebugInfo) || namesFiles(options, compileFacts.naming)
  const mayMove =
    root !== undefined && (!recordsPaths || unmappedArguments(compileFacts).every((path) => isBelow(path, root)))
  if (mayMove && found === 'nothing') return undefined
  // What lies in the root moves with it, but the target of a link does not.
  const obstacles = all.filter(
    ({ cause, directory }) => root === undefined || cause === 'symlink' || !isBelow(directory ?? root, root),
  )
  const unmapped = unmappedPaths(compileFacts, obstacles, found)
  const needsMaps = unmapped.length > 0
  // An unused macro does no harm, and the maps also let a precompiled header move.
  const mayPass = ({ cause, detail = '' }: SharingObstacle) =>
    cause === 'precompiled-header'
      ? needsMaps &&
        isProved(compileFacts, 'literalOptions') &&
        compileFacts.tree.files.some(({ path, madeBy }) => path === detail && madeBy)
      : cause === 'argument' && definedMacro(detail) && !needsMaps && found !== 'result'
  const advice = [
    ...unmapped.map((why) => ({ why, remedy: SHARING_ADVICE['prefix-maps'] })),
    ...obstacles.flatMap((obstacle) => (mayPass(obstacle) ? [] : (adviceFor(obstacle, compileFacts) ?? []))),
    ...(needsMaps || found === 'result' ? sanitizerAdvice(compileFacts) : []),
  ]
  if (advice.length === 0) return undefined
  const hasRemedy = advice.every(({ remedy }) => remedy !== SHARING_ADVICE['same-paths'])
  const why = distinct(advice.map((each) => each.why)).join('; ')
  // Only the preprocessor can tell whether `__FILE__` will be the next obstacle.
  const isOfDebugInfo =
    found !== 'result' &&
    !compileFacts.sharesDebugInfo &&
    advice.length === unmapped.length &&
    obstacles.some(({ cause }) => cause === 'debug-info')
  const remedy = isOfDebugInfo ? SHARING_ADVICE['shared-debug-info'] : SHARING_ADVICE['fixed-directories']
  const { cwd, outputs } = compileFacts
  const bound = obstacles.flatMap(({ directory }) => directory ?? [cwd, ...outputs, ...unmappedArguments(compileFacts)])
  if ([cwd, ...bound].some(isTemporary)) return { why, remedy, needsRecipe: false, isTemporary: true }
  // These hold inputs, so they exist now.
  const read = obstacles.flatMap(
    ({ cause, directory }) => ((cause === 'debug-info' || cause === 'file-macro') && directory) || [],
  )
  return {
    why,
    ifDeleted: { directories: distinct([cwd, ...read]).slice(0, ADVICE_DIRECTORIES_MAX), remedy },
    remedy: hasRemedy ? distinct(advice.map(({ remedy }) => remedy)).join(' ') : SHARING_ADVICE['same-paths'],
    needsRecipe: needsMaps && hasRemedy,
  }
}

type Advice = Pick<SharingAdvice, 'why' | 'remedy'>

/** The obstacles that prefix maps remove. */
function unmappedPaths(
  compileFacts: DirectoryFacts,
  obstacles: readonly SharingObstacle[],
  found: FoundElsewhere,
): readonly string[] {
  const causes = { 'debug-info': 'debug information (`-g`) names', 'file-macro': '`__FILE__` or `assert` may name' }
  const known = Object.entries(causes).flatMap(([code, words]) => {
    const directories = obstacles.flatMap(({ cause, directory }) => (cause === code && directory) || [])
    return directories.length === 0 ? [] : `${words} ${directories.join(', ')}`
  })
  if (known.length > 0 || found === 'nothing') return known
  if (lacksBuildMap(compileFacts)) return [`debug information (\`-g\`) names the build directory ${compileFacts.cwd}`]
  // Whether an `assert` was expanded shows only in the object.
  const bare = unmappedArguments(compileFacts)
  return found === 'result' && bare.length > 0 ? [`\`assert\` may name ${bare.join(', ')}`] : []
}

function unmappedArguments(compileFacts: DirectoryFacts): readonly string[] {
  const { source, options } = compileFacts.invocation
  const mapped = mappedNames(compileFacts, 'macro')
  const paths = distinct([posix.dirname(source), ...options.flatMap(({ path }) => path ?? [])])
  return paths.filter((path) => path.startsWith('/') && !isInstalled(`${path}/`) && mapped(path).length === 0)
}

function adviceFor({ cause, directory, detail }: SharingObstacle, compileFacts: DirectoryFacts): Advice | undefined {
  const { family } = compileFacts.invocation
  const advice = (why: string, remedy: string = SHARING_ADVICE['same-paths']) => ({ why, remedy })
  const named = String(detail)
  switch (cause) {
    case 'debug-info':
    case 'file-macro':
      return undefined
    case 'function-name': {
      const since = FAMILIES[family].outputs.mapsSince.functionNames
      const why = 'this compiler may put paths into the names of functions, in spite of a prefix map'
      if (hasUnmappedFunctionNames(compileFacts)) return advice(why)
      return advice(why, SHARING_ADVICE['newer-compiler'](family, String(since)))
    }
    case 'argument':
      return advice(`\`${named}\` contains a directory’s path`, SHARING_ADVICE['relative-macro'](named))
    case 'option':
      if (!named.startsWith('-') || named === '-S') return advice('only plain objects are shared')
      return advice(`\`${named}\` may record paths that cannot be checked`, SHARING_ADVICE['drop-option'](named))
    case 'variable':
      return advice(`the variable ${named} names directories`, SHARING_ADVICE['unset-variable'](named))
    case 'symlink':
      return advice(`${named} is a symbolic link to another directory`, SHARING_ADVICE['real-path'](named))
    case 'precompiled-header':
      return advice(`${named} is bound to its directory`, SHARING_ADVICE['no-precompiled-header'])
    case 'path':
      return advice(`the result may depend on the spelling or length of ${detail ?? directory ?? compileFacts.cwd}`)
    case 'language':
      return advice('this language or target records paths that no prefix map covers')
  }
}

function sanitizerAdvice({ invocation }: DirectoryFacts): readonly Advice[] {
  return invocation.args
    .filter((arg) => /^-fsanitize=.*(?:address|undefined|vptr|function)/.test(arg))
    .map((arg) => ({
      why: 'a sanitizer’s data may name files, in spite of a prefix map',
      remedy: SHARING_ADVICE['no-sanitizer'](arg),
    }))
}

/** Whether debug information names a separate build directory that only the checkout's map covers. */
function lacksBuildMap({ invocation, cwd, sharesDebugInfo }: DirectoryFacts): boolean {
  const source = posix.resolve(cwd, invocation.source)
  if (sharesDebugInfo || !hasDebugInfo(invocation.options) || isBelow(source, cwd)) return false
  return !mappedFolders(invocation).some((folder) => isBelow(cwd, folder) && !isBelow(source, folder))
}

function distinct(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)]
}

/** What lets builds in other directories share a result. The tests follow each piece by its name. */
export const SHARING_ADVICE = {
  'prefix-maps':
    'Run `hg cache share` in the build directory, with `--dependency DIR` for any of these paths outside the project. It prints the prefix maps for your build, and the settings that your debugger then needs.',
  // A package manager chooses the options and the paths, so its user can neither drop the former nor map the latter.
  'shared-debug-info':
    'The build uses temporary directories. Builds with `hgbuild --shared-debug-info` accept each other’s paths in debug information.',
  'fixed-directories':
    'The build uses temporary directories, and only fixed ones help: build from unpacked sources, and give pip or uv `--no-build-isolation`.',
  'same-paths': 'No option helps with that: use the same paths on every machine.',
  'newer-compiler': (compiler: string, version: string) => `Use ${compiler} ${version} or later.`,
  'relative-macro': (argument: string) => `If the source uses \`${argument}\`, make that path relative.`,
  'drop-option': (option: string) => `Build without \`${option}\`.`,
  'unset-variable': (variable: string) => `Unset ${variable}, and pass them as options.`,
  'real-path': (link: string) => `Use the real path of ${link}.`,
  'no-precompiled-header': 'Build without the precompiled header.',
  'no-sanitizer': (option: string) => `Build without \`${option}\`.`,
} as const
