import { lruCache } from '../../../base/collections/lru-cache.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { Lookup } from '../../../cache/lookup.ts'
import { locationOf, relocatedForm } from '../keys/project-location.ts'
import type { ChangedFile, EarlierCompile } from './earlier-compiles.ts'
import { type KeyedCompile, mayRecordLines } from './manifest.ts'
import type { OpenedFile } from './read-text.ts'
import { fileFacts, type Sources } from './source-digest.ts'
import type { SourceLines } from './source-lines.ts'

/** A change has either altered code that is compiled, or moved it to other lines. */
export type Effect = 'code' | 'lines'

const CHANGES_MAX = 4096

/** Predicts which changes are not worth a run of the preprocessor. A wrong answer costs a hit or some time, and nothing else. */
export class LikelyEffects {
  readonly #ofHeaders = lruCache<string, Effect>(CHANGES_MAX)

  /** The preprocessor shows which parts of a header are compiled. Other sources most likely compile the same. */
  learn(changes: readonly ChangedFile[], opened: ReadonlyMap<number, OpenedFile>): void {
    for (const { index, id, before } of changes) {
      const file = index > 0 ? opened.get(index) : undefined
      const effect = file?.source && effectOn(before(), file.source, file.printed)
      if (effect !== undefined) this.#ofHeaders.set(id, effect)
    }
  }

  of({ index, id, before }: ChangedFile, now: Sources): Effect | undefined {
    if (index > 0) return this.#ofHeaders.get(id)
    const source = fileFacts(now, index)?.lines()
    const unconditional = source?.sections.flatMap(({ nesting }, at) => (nesting === 0 ? at : []))
    return source && effectOn(before(), source, new Set(unconditional))
  }

  /** Whether there are earlier compiles, and each most likely had another result. The lookups only read their objects. */
  async *differsFromAll(compile: KeyedCompile, earlier: readonly EarlierCompile[]): AsyncGenerator<Lookup, boolean> {
    const { sources, rules } = compile
    for (const each of earlier) {
      const { code, lines } = Object.groupBy(each.changes, (change) => this.of(change, sources) ?? 'none')
      if (code !== undefined) continue
      if (!rules.hasDebugInfo || lines === undefined) return false
      const moved = lines.flatMap(({ index }) => sources.files[index]?.path ?? [])
      if (!(yield* testObject(each, (object) => mayRecordLines(compile, moved, object)))) return false
    }
    return earlier.length > 0
  }
}

/** False if this machine no longer has the object. */
async function* testObject(
  { key, description }: EarlierCompile,
  test: (object: Buffer) => boolean,
): AsyncGenerator<Lookup, boolean> {
  const { outputs = [] } = description
  const form = relocatedForm(locationOf(description), outputs)
  let passes = false
  const fromStored = (stored: CompileResult) => {
    const object = ifThere(() => bytesOf(form.fromStored(stored)?.outputs.get(outputs[0] ?? '')))
    passes = object !== undefined && test(asBuffer(object))
    return undefined
  }
  yield { ...form, key, isLocal: true, fromStored }
  return passes
}

/** `compiled` are sections of the present version. */
function effectOn(
  before: SourceLines | undefined,
  now: SourceLines,
  compiled: ReadonlySet<number>,
): Effect | undefined {
  if (before === undefined) return undefined
  const isCompiled = ({ kind, section }: SourceLines['lines'][number]) => kind === 'code' && compiled.has(section)
  const hasOtherCode = () => {
    if (before.sections.length === now.sections.length)
      return compiled.values().some((at) => before.sections[at]?.code !== now.sections[at]?.code)
    const oldLines = new Set(before.lines.map(({ code }) => code))
    return now.lines.some((line) => isCompiled(line) && !oldLines.has(line.code))
  }
  if (hasOtherCode()) return 'code'
  return now.lines.some((line, at) => isCompiled(line) && line.code !== before.lines[at]?.code) ? 'lines' : undefined
}
