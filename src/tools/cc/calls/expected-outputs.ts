import { bytesOf, type Content } from '../../../base/data/content.ts'
import type { ExpectedOutput } from '../../../toolchain/formats/outputs.ts'
import type { CompileInvocation } from './invocation.ts'

/** Classifies the outputs of a compile. `paths` begins with the main output. */
export function expectedOutputs(
  { mode, dependency }: Pick<CompileInvocation, 'mode' | 'dependency'>,
  paths: readonly string[],
): readonly ExpectedOutput[] {
  const main = mode === 'object' || mode === 'link' ? 'object' : 'text'
  return paths.map((path, at) => ({ path, kind: at === 0 ? main : path === dependency?.path ? 'text' : 'optional' }))
}

/** Whether an optional output that the compiler may have written is missing. An object names its `.dwo`, if any. */
export function lacksOptionalOutput(
  expected: readonly ExpectedOutput[],
  outputs: ReadonlyMap<string, Content>,
): boolean {
  const namesDwo = () => Buffer.from(bytesOf(outputs.get(expected[0]?.path ?? '')) ?? []).includes('.dwo')
  return expected.some(({ path }) => !outputs.has(path) && (!path.endsWith('.dwo') || namesDwo()))
}
