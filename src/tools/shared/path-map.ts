import { asBuffer } from '../../base/data/bytes.ts'
import type { CompileResult } from '../../cache/compile-result.ts'

/** Pairs of an old path and its new one. Either may be a placeholder, as in keys and stored results. */
export type PathMap = readonly (readonly [from: string, to: string])[]

export function reversed(map: PathMap): PathMap {
  return map.map(([from, to]) => [to, from])
}

/** The rest of `path` after `root`, either `''` or `/…`; undefined if the path is outside `root`. */
export function belowRoot(path: string, root: string): string | undefined {
  // Most paths already differ in that one character.
  return (path[root.length] ?? '/') === '/' && path.startsWith(root) ? path.slice(root.length) : undefined
}

/** A path moves with the innermost directory that holds it. */
export function movedPath(path: string, map: PathMap): string {
  let best: PathMap[number] | undefined
  for (const pair of map)
    if (pair[0].length > (best?.[0].length ?? 0) && belowRoot(path, pair[0]) !== undefined) best = pair
  return best === undefined ? path : best[1] + path.slice(best[0].length)
}

/** Moves every occurrence in a text, or only those at its start and after a `separator`. */
export function movedText(text: string, map: PathMap, separator?: RegExp): string {
  const move = (rest: string, [from, to]: PathMap[number]) =>
    rest.replaceAll(from, (_, at: number) => (at > 0 && separator?.test(rest.charAt(at - 1)) === false ? from : to))
  return map.reduce(move, text)
}

/** Applies `move` to bytes, with one character for each. Returns the same array if nothing changes. */
export function movedBytes(bytes: Uint8Array, move: (text: string) => string | undefined): Uint8Array | undefined {
  const before = asBuffer(bytes).toString('latin1')
  const text = move(before)
  if (text === before) return bytes
  return text === undefined ? undefined : Buffer.from(text, 'latin1')
}

/** Gives a result's outputs new names, and those in `contents`, by old name, new bytes. */
export function movedOutputs(
  result: CompileResult,
  move: (name: string) => string,
  contents?: ReadonlyMap<string, Uint8Array>,
): CompileResult {
  const unchanged = <T>(map: ReadonlyMap<string, T>) =>
    new Map([...map].flatMap(([name, value]) => (contents?.has(name) ? [] : [[move(name), value] as const])))
  const { outputs, digests, stored, executables } = result
  return {
    ...result,
    outputs: new Map([...outputs].map(([name, bytes]) => [move(name), contents?.get(name) ?? bytes])),
    ...(digests && { digests: unchanged(digests) }),
    ...(stored && { stored: { ...stored, files: unchanged(stored.files) } }),
    ...(executables && { executables: executables.map((name) => move(name)) }),
  }
}

/** Moves the paths in a result's messages, in all formats. Undefined if `move` is not sure of one. */
export function movedMessages(
  result: CompileResult,
  move: (text: string, format: string) => string | undefined,
): CompileResult | undefined {
  const moved = (bytes: Uint8Array, format = '') => movedBytes(bytes, (text) => text && move(text, format))
  const [stdout, stderr] = [moved(result.stdout), moved(result.stderr)]
  const diagnostics = new Map<string, Uint8Array>()
  for (const [format, bytes] of result.diagnostics ?? []) {
    const text = moved(bytes, format)
    if (text === undefined) return undefined
    diagnostics.set(format, text)
  }
  return stdout && stderr && { ...result, stdout, stderr, ...(result.diagnostics && { diagnostics }) }
}
