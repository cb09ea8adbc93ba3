/** The parts of a local or remote compile request that `freeName` needs. */
export interface NamingCall {
  readonly args: readonly string[]
  readonly outputs: readonly string[]
  /** The project root, if the compile is relocatable (see movable.ts). */
  readonly root?: string | undefined
}

/**
 * The object's path, if the object is the only output and its content does not depend on that path. A source that is
 * built for several programs then needs only one compile. Dependency files and Windows debug information record the
 * path; the other options that record it already make a compile non-relocatable.
 */
export function freeName({ args, outputs, root }: NamingCall): string | undefined {
  const [name, ...others] = outputs
  if (root === undefined || name === undefined || others.length > 0 || args.some((arg) => DEBUG_INFO.test(arg)))
    return undefined
  return args[args.indexOf('-o') + 1] === name && args.filter((arg) => arg === name).length === 1 ? name : undefined
}

const DEBUG_INFO = /^-g(?!0$)/
