import { asBuffer } from '../../../base/data/bytes.ts'
import { loaded } from '../../../base/data/content.ts'
import { STDOUT_NAME } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { plainForm, type StoredForm } from '../../../cache/lookup.ts'
import { elfSections } from '../../../toolchain/formats/elf.ts'
import { movedBytes, movedMessages, movedOutputs, movedText, type PathMap, reversed } from '../../shared/path-map.ts'
import { hasPlaceholder, type RandomNames } from '../calls/random-names.ts'
import { namesOutsideDebugInfo } from './moved-compile.ts'

/*
 * The result of a configure test is stored with placeholders for its random names, and gets those of the call that
 * finds it. Text is then exactly what the compiler would have written. So are the code and data of an object, which must
 * not contain a name. Its debug information says the same, but its strings may be in another order, and a program keeps
 * its build ID.
 */

/** Nothing is stored if other names might change more than their own occurrences. */
export function formWithoutRandomNames(names: RandomNames, outputs: readonly string[]): StoredForm {
  if (names.length === 0) return plainForm(outputs)
  return {
    names: outputs.map((name) => movedText(name, names)),
    toStored: (result) =>
      [...loaded(result.outputs).values(), ...(result.diagnostics?.values() ?? []), result.stdout, result.stderr].every(
        (bytes) => isMovable(asBuffer(bytes), names),
      )
        ? movedEverywhere(result, names, (text) => PADDING + text)
        : undefined,
    fromStored: (result) => movedEverywhere(result, reversed(names), (text) => text.slice(PADDING.length)),
  }
}

/** An object as it is stored. A link's key has this form, so that it is the same after a compile and after a cache hit. */
export function storedObject(names: RandomNames, bytes: Uint8Array): Uint8Array | undefined {
  return isMovable(asBuffer(bytes), names) ? movedBytes(bytes, (text) => movedText(text, names)) : undefined
}

function isMovable(bytes: Buffer, names: RandomNames): boolean {
  const isText = !bytes.includes(0)
  if (hasPlaceholder(bytes.toString('latin1'), names)) return false
  if (isText) return true
  const sections = elfSections(bytes)
  if (sections === undefined) return !names.some(([name]) => bytes.includes(name))
  // Some assemblers and linkers compress debug information without being asked.
  if (sections.some(({ isCompressed }) => isCompressed)) return false
  return !names.some(([name]) => namesOutsideDebugInfo(bytes, name))
}

/** Meson's preprocessor tests often print nothing, and the cache takes an empty output for a damaged one. */
const PADDING = '\n'

function movedEverywhere(
  result: CompileResult,
  map: PathMap,
  pad: (text: string) => string,
): CompileResult | undefined {
  const move = (text: string) => movedText(text, map)
  const contents = [...loaded(result.outputs)].map(
    ([name, bytes]) =>
      [name, movedBytes(bytes, (text) => move(name === STDOUT_NAME ? pad(text) : text)) ?? bytes] as const,
  )
  return movedMessages(movedOutputs(result, move, new Map(contents)), move)
}
