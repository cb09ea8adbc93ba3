import { posix } from 'node:path'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { plainForm, ROOT_SEPARATOR, type StoredForm } from '../../../cache/lookup.ts'
import { belowRoot, movedOutputs, movedPath } from '../../shared/path-map.ts'
import { type ActionDescription, freeName } from './action-key.ts'
import { type Move, movedCompile, withMovedDiagnostics } from './moved-compile.ts'

/** A project root and the working directory of a compile in it. */
export interface ProjectLocation {
  readonly root: string
  readonly cwd: string
  /** Whether the user accepts debug information that names another checkout's directory. */
  readonly sharesDebugInfo?: boolean
  /** The object's path, if its content does not depend on that path. */
  readonly freeName?: string | undefined
}

/** The stored name of an object whose real name does not affect the result. */
const ANY_NAME = 'object'

/** Undefined unless the compile's key leaves out a project root. */
export function locationOf(request: ActionDescription): ProjectLocation | undefined {
  const { root, cwd } = request
  return root === undefined ? undefined : { root, cwd, freeName: freeName(request) }
}

/** With a project root, stored names begin with the root that the result was made under, and it moves to the root that finds it. */
export function relocatedForm(location: ProjectLocation | undefined, outputs: readonly string[]): StoredForm {
  if (location === undefined) return plainForm(outputs)
  const { root, cwd } = location
  const relative = (name: string) =>
    ROOT_SEPARATOR +
    (name === location.freeName ? ANY_NAME : posix.normalize(inFolder(cwd, name)).slice(root.length + 1))
  return {
    names: outputs.map(relative),
    toStored: (result) => ({
      ...movedOutputs(result, (name) => root + relative(name)),
      moveMessages: (other) =>
        rootOf(other) === root ? other : withMovedDiagnostics(other, rootMove(rootOf(other), location)),
    }),
    fromStored(result) {
      const from = rootOf(result)
      const names = new Map(outputs.map((name) => [from + relative(name), name]))
      if (![...result.outputs.keys()].every((name) => names.has(name))) return undefined
      const local = movedOutputs(result, (name) => names.get(name) ?? name)
      return from === root ? local : movedCompile(local, outputs, rootMove(from, location))
    },
  }
}

export function rootMove(from: string, { root, cwd, sharesDebugInfo }: ProjectLocation): Move {
  const oldCwd = movedPath(cwd, [[root, from]])
  const path = (name: string) => {
    if (name.startsWith('/') && belowRoot(name, from) === undefined) return name.includes(from) ? undefined : name
    // A path that leaves the project root may resolve differently in another checkout.
    if (belowRoot(posix.normalize(inFolder(oldCwd, name)), from) === undefined) return undefined
    const moved = movedPath(name, [[from, root]])
    return moved.includes(from, root.length) ? undefined : moved
  }
  return { from: [from], path, sharesDebugInfo }
}

function rootOf({ outputs }: CompileResult): string {
  const [name = ''] = outputs.keys()
  return name.slice(0, Math.max(0, name.indexOf(ROOT_SEPARATOR)))
}
