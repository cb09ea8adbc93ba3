import type { Access } from '../../../observer/observer-log.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { decidingOptions } from '../toolchain/driver-decision.ts'

// A compiler looks at many paths whatever it compiles, and they differ from machine to machine. An observed compile of an
// empty source with only listed options shows them. The toolchain's ID and the driver's decision stand for this baseline,
// as they do for every compile that is not observed.

/** The arguments of a compile's baseline, without `-o`. */
export function baselineArgs({ family, options, language, mode }: CompileInvocation): readonly string[] {
  const listed = options.flatMap(({ args, unlisted }) => (unlisted ? [] : args))
  return [...decidingOptions(family, listed).flat(), mode === 'assembly' ? '-S' : '-c', '-x', language, '/dev/null']
}

/** The accesses of a baseline that do not depend on where it ran and what it wrote. */
export function baselineAccesses(accesses: readonly Access[], directories: readonly string[]): readonly Access[] {
  const written = new Set(accesses.flatMap(({ kind, path }) => (kind === 'write' ? path : [])))
  return accesses.filter(
    ({ path }) => !written.has(path) && !directories.some((each) => `${path}/`.startsWith(`${each}/`)),
  )
}

/** The accesses of a compile that its baseline has not made. */
export function beyondBaseline(accesses: readonly Access[], baseline: readonly Access[]): readonly Access[] {
  const textOf = ({ kind, found, path }: Access) => `${kind} ${found} ${path}`
  const usual = new Set(baseline.map(textOf))
  return accesses.filter((access) => !usual.has(textOf(access)))
}
