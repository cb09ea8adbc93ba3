import type { CompileResult } from '../../cache/compile-result.ts'
import type { Comparison } from '../../contract/action.ts'
import { objectDigest } from '../../toolchain/formats/object-formats.ts'

/** A digest of the outputs whose bytes are promised to be equal on every machine. */
export function outputsDigest(
  comparison: Comparison,
  { outputs }: Pick<CompileResult, 'outputs'>,
  known?: CompileResult['digests'],
): string {
  const digests = comparison.outputs.map((name) => {
    const bytes = outputs.get(name)
    return bytes === undefined ? 'absent' : objectDigest(bytes, known?.get(name))
  })
  return digests.join(' ')
}
