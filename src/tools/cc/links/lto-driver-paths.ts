import { joinedPath } from '../includes/header-name.ts'

/**
 * Where gcc looks for programs and specs when `lto-wrapper` starts it again. It then inherits its own directories in
 * variables, and appends its target and version to them once more. Takes the output of `-###` and `-print-search-dirs`.
 */
export function ltoDriverPaths(linking: string, searched: string): readonly string[] {
  const [, target, version] = /^install: .*\/([^/\n]+)\/([^/\n]+)\/$/m.exec(searched) ?? []
  if (target === undefined) return []
  const below = (variable: string, subdirectories: readonly string[], names: readonly string[]) => {
    const directories = new Set(new RegExp(`^${variable}=(.*)$`, 'm').exec(linking)?.[1]?.split(':'))
    const paths = subdirectories.flatMap((subdirectory) => names.map((name) => subdirectory + name))
    return [...directories]
      .filter((directory) => directory.startsWith('/'))
      .flatMap((directory) => paths.map((path) => joinedPath(directory, path)))
  }
  return [
    ...below('COMPILER_PATH', [`${target}/${version}/`, `${target}/`], ['lto1', 'as', `${target}-as`]),
    ...below('LIBRARY_PATH', [`${target}/${version}/`, ''], ['specs']),
  ]
}
