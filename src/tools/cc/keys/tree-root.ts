import { posix } from 'node:path'
import type { InputTree } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import { belowRoot } from '../../shared/path-map.ts'

/**
 * The directory that moves as a whole when a project is checked out elsewhere: the deepest one that contains the
 * working directory, the inputs and the further paths in `named`, ignoring those in shared locations. Undefined if
 * there is none, or if an input depends on its location.
 */
export function treeRoot(
  cwd: string,
  parts: Pick<InputTree, 'files' | 'folders'>,
  named: readonly string[],
): string | undefined {
  const { files, folders, directories, nonHeaders } = Tree.of(parts)
  const [source] = files
  if (source === undefined || posix.resolve(cwd) !== cwd) return undefined
  let root = common(cwd, source.path)
  const gather = (path: string) => {
    if (belowRoot(path, root) !== undefined) return
    const ancestor = common(root, path)
    if (!SHARED_FOLDER.test(ancestor)) root = ancestor
  }
  // A precompiled header contains the paths of its sources and is valid only at that location.
  if (nonHeaders.some(({ path }) => isPrecompiledName(path))) return undefined
  for (const path of directories) gather(path)
  for (const path of folders) gather(path)
  for (const path of named) gather(path)
  return root === '' || belowRoot(root, '/usr') !== undefined || !PLAIN.test(root) ? undefined : root
}

/** Paths that compilers write into dependency files unescaped, and that contain no delimiter. */
const PLAIN = /^[\w/.+@~-]+$/

/** The deepest directory that contains both paths; `''` for the file system root. */
function common(a: string, b: string): string {
  let end = 0
  for (let at = 0; ; at += 1) {
    const [one, other] = [a.charCodeAt(at), b.charCodeAt(at)]
    const ends = (Number.isNaN(one) || one === SLASH) && (Number.isNaN(other) || other === SLASH)
    if (ends) end = at
    if (one !== other || Number.isNaN(one)) return a.slice(0, end)
  }
}

const SLASH = 47

/** Directories that are too general to be a project root, such as `/`, `/tmp` or `/home/ada`. */
const SHARED_FOLDER = /^(?:\/[^/]+)?$|^\/(?:home|Users|usr|var|mnt|media|run|opt)\/[^/]+$/
