import { posix } from 'node:path'
import { asBuffer } from '../base/bytes.ts'
import { inFolder } from '../base/file-name.ts'
import type { CompileRequest } from '../protocols/compile.ts'
import { namesOutsideDebugInfo } from '../tools/cc/keys/debug-sections.ts'
import { freeName } from '../tools/cc/keys/free-name.ts'
import { movedDependencies, type Site } from '../tools/cc/keys/moved-dependencies.ts'
import { relocatedDiagnostics } from '../tools/cc/keys/relocated-diagnostics.ts'
import type { CompileResult } from './compile-result.ts'

/**
 * Separates the project root from an output's relative path: `/home/ada/project/./build/main.o`. This is how a
 * relocatable result records the root that it was built under.
 */
const ROOT_SEPARATOR = '/./'
/** The stored name of an object whose real name does not affect the result. */
const ANY_NAME = 'object'

/** The location of a compile whose result is relocatable between project roots, or undefined for any other compile. */
export function siteOf(request: Pick<CompileRequest, 'root' | 'cwd' | 'args' | 'outputs'>): Site | undefined {
  const { root, cwd } = request
  return root === undefined ? undefined : { root, cwd, freeName: freeName(request) }
}

/** The output names to look up. For a relocatable compile they match under any project root. */
export function lookupNames(site: Site | undefined, outputs: readonly string[]): readonly string[] {
  return site === undefined ? outputs : outputs.map((name) => ROOT_SEPARATOR + relativeName(name, site))
}

/** Whether a stored output's path matches a name from `lookupNames`. */
export function isNamed(path: string, wanted: string): boolean {
  return path === wanted || (wanted.startsWith(ROOT_SEPARATOR) && path.slice(path.indexOf(ROOT_SEPARATOR)) === wanted)
}

/** Renames a result's outputs for storage, making them relocatable if there is a site. */
export function toStoredForm(site: Site | undefined, result: CompileResult): CompileResult {
  return site === undefined ? result : renamed(result, (name) => site.root + ROOT_SEPARATOR + relativeName(name, site))
}

/**
 * Converts a stored result to what the local compile would produce, rewriting the project root in diagnostics and the
 * dependency file. `outputs` are the local names: the object, then the dependency file. Returns undefined if the result
 * mentions the other root in a way that cannot be rewritten.
 */
export function fromStoredForm(
  site: Site | undefined,
  outputs: readonly string[],
  result: CompileResult,
): CompileResult | undefined {
  if (site === undefined) return result
  const root = rootOf(result)
  const names = new Map(outputs.map((name) => [root + ROOT_SEPARATOR + relativeName(name, site), name]))
  if (![...result.outputs.keys()].every((name) => names.has(name))) return undefined
  const local = renamed(result, (name) => names.get(name) ?? name)
  if (root === site.root) return local
  const relocated = withRelocatedDiagnostics(local, root, site.root)
  if (relocated === undefined) return undefined
  const from = { root, cwd: root + site.cwd.slice(site.root.length) }
  const rewritten = new Map<string, Uint8Array>()
  for (const [name, bytes] of local.outputs) {
    if (!mentionsRoot(bytes, root, site)) continue
    const text = name === outputs[0] ? undefined : moved(bytes, (rule) => movedDependencies(rule, from, site))
    if (text === undefined) return undefined
    rewritten.set(name, text)
  }
  return rewrittenIn(relocated, rewritten)
}

function mentionsRoot(bytes: Uint8Array, root: string, { sharesDebugInfo }: Site): boolean {
  return sharesDebugInfo ? namesOutsideDebugInfo(asBuffer(bytes), root) : asBuffer(bytes).includes(root)
}

/** Rewrites the diagnostics of `result` for the project root of `made`. Both are in stored form. */
export function diagnosticsFor(made: CompileResult, result: CompileResult): CompileResult | undefined {
  const [from, to] = [rootOf(result), rootOf(made)]
  return from === to ? result : withRelocatedDiagnostics(result, from, to)
}

/** The project root that a relocatable result was built under, or an empty string for any other result. */
function rootOf({ outputs }: CompileResult): string {
  const [name = ''] = outputs.keys()
  return name.slice(0, Math.max(0, name.indexOf(ROOT_SEPARATOR)))
}

function withRelocatedDiagnostics(result: CompileResult, from: string, to: string): CompileResult | undefined {
  return withMovedDiagnostics(result, (diagnostics) => relocatedDiagnostics(diagnostics, from, to))
}

/** Rewrites a result's messages in all formats. Undefined if one cannot be rewritten. */
export function withMovedDiagnostics(
  result: CompileResult,
  rewrite: (text: string) => string | undefined,
): CompileResult | undefined {
  const move = (bytes: Uint8Array) => moved(bytes, rewrite)
  const [stdout, stderr] = [move(result.stdout), move(result.stderr)]
  if (stdout === undefined || stderr === undefined) return undefined
  const diagnostics = new Map<string, Uint8Array>()
  for (const [format, bytes] of result.diagnostics ?? []) {
    const relocated = move(bytes)
    // When lines are wrapped, the length of a path affects where they break.
    if (relocated === undefined || (relocated !== bytes && format.includes('-fmessage-length'))) return undefined
    diagnostics.set(format, relocated)
  }
  return { ...result, stdout, stderr, ...(result.diagnostics && { diagnostics: diagnostics }) }
}

/** Applies a text transformation to bytes. Returns the same array if nothing changes. */
export function moved(bytes: Uint8Array, move: (text: string) => string | undefined): Uint8Array | undefined {
  if (bytes.length === 0) return bytes
  const before = asBuffer(bytes).toString('latin1')
  const text = move(before)
  if (text === before) return bytes
  return text === undefined ? undefined : Buffer.from(text, 'latin1')
}

function relativeName(name: string, { root, cwd, freeName }: Site): string {
  return name === freeName ? ANY_NAME : posix.normalize(inFolder(cwd, name)).slice(root.length + 1)
}

/** Renames a result's outputs. */
export function renamed(result: CompileResult, rename: (name: string) => string): CompileResult {
  const keysIn = <T>(map: ReadonlyMap<string, T>) => new Map([...map].map(([name, value]) => [rename(name), value]))
  const { outputs, digests, stored } = result
  return {
    ...result,
    outputs: keysIn(outputs),
    ...(digests && { digests: keysIn(digests) }),
    ...(stored && { stored: { ...stored, files: keysIn(stored.files) } }),
  }
}

/** Replaces the contents of some outputs, dropping their now outdated digests and cache files. */
export function rewrittenIn(result: CompileResult, texts: ReadonlyMap<string, Uint8Array>): CompileResult {
  if (texts.size === 0) return result
  const others = <T>(map: ReadonlyMap<string, T>) => new Map([...map].filter(([name]) => !texts.has(name)))
  const { outputs, digests, stored } = result
  return {
    ...result,
    outputs: new Map([...outputs].map(([name, bytes]) => [name, texts.get(name) ?? bytes])),
    ...(digests && { digests: others(digests) }),
    ...(stored && { stored: { ...stored, files: others(stored.files) } }),
  }
}
