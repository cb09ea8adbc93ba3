import type { CompileInvocation } from './invocation.ts'

/** For a call that both compiles and links: the arguments that link `object` in place of the source. */
export function linkCommand({ args, source }: CompileInvocation, object: string): readonly string[] {
  const at = args.lastIndexOf(source)
  const before = args.slice(0, at)
  // Cancel an `-x c` before the source, so that the driver sees an object. Do not add `-x none` otherwise: whether g++
  // links its library depends on which inputs have an `-x`.
  const ending = before.some((arg) => arg.startsWith('-x')) ? ['-x', 'none'] : []
  return [...before, ...ending, object, ...args.slice(at + 1)]
}
