import type { SearchPath } from './search-path.ts'

const BUNDLE_END = '.framework/'

/** Returns the bundles that contain a file, outermost first: `/F/A.framework` for `/F/A.framework/Headers/a.h`. */
export function bundlesAround(path: string): readonly string[] {
  const bundles: string[] = []
  for (let at = path.indexOf(BUNDLE_END); at !== -1; at = path.indexOf(BUNDLE_END, at + 1)) {
    bundles.push(path.slice(0, at + BUNDLE_END.length - 1))
  }
  return bundles
}

/** The directories in which `<Name/x.h>` may be, given a directory of frameworks, and the header's name in them. */
export function frameworkHeaders(
  folder: string,
  name: string,
): readonly { readonly folder: string; readonly name: string }[] {
  const slash = name.indexOf('/')
  if (slash <= 0) return []
  const bundle = `${folder}/${name.slice(0, slash)}.framework`
  return ['Headers', 'PrivateHeaders'].map((part) => ({ folder: `${bundle}/${part}`, name: name.slice(slash + 1) }))
}

/** Returns the paths where a bundle would shadow this one: clang takes all of a framework's headers from the first. */
export function hidingBundles({ folders }: SearchPath, bundle: string): readonly string[] {
  const name = bundle.slice(bundle.lastIndexOf('/'))
  const candidates = folders.filter(({ framework }) => framework).map(({ path }) => path + name)
  return candidates.slice(0, Math.max(candidates.indexOf(bundle), 0))
}
