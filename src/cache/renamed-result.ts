import { asBuffer } from '../base/bytes.ts'
import { STDOUT_NAME } from '../base/file-name.ts'
import { elfSections } from '../toolchain/formats/elf.ts'
import { hasPlaceholder, type RandomNames, withNames, withPlaceholders } from '../tools/cc/calls/random-names.ts'
import { namesOutsideDebugInfo } from '../tools/cc/keys/debug-sections.ts'
import type { CompileResult } from './compile-result.ts'

/*
 * The result of a configure test is stored with placeholders for its random names, and gets those of the call that
 * finds it. Text is then exactly what the compiler would have written. So are the code and data of an object, which must
 * not contain a name. Its debug information says the same, but its strings may be in another order, and a program keeps
 * its build ID.
 */

/** The result with placeholders. Undefined if other names might change more than their own occurrences. */
export function toNamelessForm(names: RandomNames, result: CompileResult): CompileResult | undefined {
  if (names.length === 0) return result
  const all = [...result.outputs.values(), result.stdout, result.stderr]
  return all.every((bytes) => isRenamable(asBuffer(bytes), names))
    ? withText(
        renamed(result, (text) => withPlaceholders(text, names)),
        (text) => Buffer.concat([PADDING, text]),
      )
    : undefined
}

/** A stored result with the names of this call. */
export function fromNamelessForm(names: RandomNames, result: CompileResult): CompileResult {
  if (names.length === 0) return result
  return withText(
    renamed(result, (text) => withNames(text, names)),
    (text) => text.subarray(PADDING.length),
  )
}

/** An object as it is stored. A link's key has this form, so that it is the same after a compile and after a cache hit. */
export function namelessObject(names: RandomNames, bytes: Uint8Array): Uint8Array | undefined {
  return isRenamable(asBuffer(bytes), names) ? renamedBytes(bytes, (text) => withPlaceholders(text, names)) : undefined
}

function isRenamable(bytes: Buffer, names: RandomNames): boolean {
  const isText = !bytes.includes(0)
  if (hasPlaceholder(bytes.toString('latin1'), names)) return false
  if (isText) return true
  // Some assemblers and linkers compress debug information without being asked.
  if (elfSections(bytes)?.some(({ isCompressed }) => isCompressed)) return false
  return !names.some(({ name }) => namesOutsideDebugInfo(bytes, name))
}

/** Meson's preprocessor tests often print nothing, and the cache takes an empty output for a damaged one. */
const PADDING = Buffer.from('\n')

function withText(result: CompileResult, change: (text: Uint8Array) => Uint8Array): CompileResult {
  const text = result.outputs.get(STDOUT_NAME)
  return text === undefined ? result : { ...result, outputs: new Map(result.outputs).set(STDOUT_NAME, change(text)) }
}

/** Digests and cache files describe the old contents, and are dropped. */
function renamed({ digests: _, ...result }: CompileResult, rename: (text: string) => string): CompileResult {
  const { outputs, stdout, stderr, diagnostics, stored } = result
  return {
    ...result,
    outputs: new Map([...outputs].map(([path, bytes]) => [rename(path), renamedBytes(bytes, rename)])),
    stdout: renamedBytes(stdout, rename),
    stderr: renamedBytes(stderr, rename),
    ...(diagnostics && {
      diagnostics: new Map([...diagnostics].map(([format, bytes]) => [format, renamedBytes(bytes, rename)])),
    }),
    ...(stored && { stored: { ...stored, files: new Map() } }),
  }
}

function renamedBytes(bytes: Uint8Array, rename: (text: string) => string): Uint8Array {
  return Buffer.from(rename(asBuffer(bytes).toString('latin1')), 'latin1')
}
