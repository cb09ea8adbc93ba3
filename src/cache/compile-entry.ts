import { bytesOf, type Content, isInStore } from '../base/data/content.ts'
import { isDamaged, isDamagedExtraOutput } from '../toolchain/formats/outputs.ts'
import type { ActionOutput, ActionResult } from './action-result.ts'
import type { CompileResult } from './compile-result.ts'
import { asBlobDigest, type BlobDigest, blobDigest } from './digest.ts'
import { isNamed } from './lookup.ts'
import type { CacheEntry } from './mesh/cache-entry.ts'
import { formatOf } from './stored-diagnostics.ts'

/** Whether a result contains the compile's main output, and no file that the compile would not write. */
export function matchesOutputs(result: ActionResult, outputs: readonly string[]): boolean {
  const paths = result.outputs.filter((output) => formatOf(output) === undefined).map(({ path }) => path)
  const [main] = outputs
  if (main === undefined || !paths.some((path) => isNamed(path, main))) return false
  return paths.every((path) => outputs.some((wanted) => isNamed(path, wanted)))
}

/** Earlier versions stored whatever a faulty worker returned. */
export function isDamagedEntry({ result, contents }: CacheEntry<Content>, [main = '']: readonly string[]): boolean {
  const mainAt = result.outputs.findIndex(({ path }) => isNamed(path, main))
  const isDamagedOutput = ({ path }: ActionOutput, at: number) => {
    const content = contents[at] ?? EMPTY
    if (isInStore(content)) return false // It was checked when it was in memory.
    return at === mainAt ? isDamaged(content) : isDamagedExtraOutput(path, content)
  }
  return mainAt < 0 || result.outputs.some(isDamagedOutput)
}

/** The compile that a cache entry records. */
export function resultOf({ result, contents }: CacheEntry<Content>): CompileResult {
  const { stdout, stderr, costMs, origin } = result
  const producer = origin && { id: origin.id, name: origin.name }
  const outputs = new Map<string, Content>()
  const diagnostics = new Map<string, Uint8Array>()
  for (const [at, output] of result.outputs.entries()) {
    const format = formatOf(output)
    if (format === undefined) outputs.set(output.path, contents[at] ?? EMPTY)
    else diagnostics.set(format, bytesOf(contents[at] ?? EMPTY))
  }
  const modes = result.outputs[0]?.isExecutable !== undefined && {
    executables: result.outputs.flatMap(({ path, isExecutable }) => (isExecutable ? path : [])),
  }
  const privacy = result.signature === undefined && { isPrivate: true }
  const formats = diagnostics.size > 0 && { diagnostics }
  return { outputs, stdout, stderr, costMs, producer, ...formats, ...modes, ...privacy }
}

/** An output's digest, computed only if it is not known yet. */
export function digestOf({ digests }: Pick<CompileResult, 'digests'>, path: string, content: Content): BlobDigest {
  return isInStore(content) ? asBlobDigest(content.digest) : (digests?.get(path) ?? blobDigest(content))
}

/** The paths and digests of a compile's outputs. */
export function outputsOf(made: CompileResult): readonly Pick<ActionOutput, 'path' | 'digest'>[] {
  return [...made.outputs].map(([path, bytes]) => ({ path, digest: digestOf(made, path, bytes) }))
}

const EMPTY = new Uint8Array()
