import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { added, count, fields, flag, inJson, number, type Shape, type Shaped, text } from '../../base/data/shape.ts'
import { baseName } from '../../base/paths/file-name.ts'
import { isActionKey } from '../../cache/digest.ts'
import type { ActionFacts } from '../../cache/miss-reason.ts'
import { isSummarizedHello, type ReportedSummary } from '../hit-summary.ts'
import { COMMAND_FACTS, many } from '../record-format.ts'
import { isOutputRule, outputPath, partName } from './option-set.ts'
import type { Packs } from './packs.ts'
import { filesOf } from './part-paths.ts'

// For a hit from a part, a launcher reports the summary of the option set, that of the part, the directories of its
// inputs, and the arguments in which its call differs from the set's. Together they give the summary that a whole record would have.

const isSetSummary = fields({
  /** That of the call which has established the set. */
  hello: isSummarizedHello,
  positions: many(count),
  outputs: many(isOutputRule),
  isTyped: flag,
  destinations: many(text),
  /** The variables with which to compile on save. */
  rememberedEnv: added(many(text)),
  facts: fields(COMMAND_FACTS),
})
export type SetSummary = Shaped<typeof isSetSummary>

const isPartSummary = fields({
  key: isActionKey,
  costMs: number,
  producer: added(fields({ id: text, name: text })),
  /** The digest of the source. */
  source: text,
  outputs: many(fields({ digest: isSha256, bytes: count, file: text })),
  /** The inputs that are not named like headers. */
  files: many(text),
})
export type PartSummary = Shaped<typeof isPartSummary>

const [isReportedSet, isReportedPart] = [inJson(isSetSummary), inJson(isPartSummary)]
const isFolderList = many(text)
type ReportedSet = Shaped<typeof isReportedSet>
const RECENT_MAX = 8

export interface PartHit {
  readonly summary: ReportedSummary
  /** Undefined if the part is gone. */
  readonly facts: () => ActionFacts | undefined
}

/** Reads the reports of hits from parts. */
export class PartReports {
  readonly #packs: Pick<Packs, 'find'>
  readonly #setIn = parserOf(isReportedSet)
  readonly #foldersIn = parserOf(isFolderList)

  constructor({ packs }: { readonly packs: Pick<Packs, 'find'> }) {
    this.#packs = packs
  }

  /** Undefined if the fields are damaged. */
  read(
    pack: Sha256Hex,
    id: number,
    [ofSet = '', ofPart = '', ofFolders = '', ...values]: readonly string[],
  ): PartHit | undefined {
    const set = this.#setIn(ofSet)
    const part = parseJson(ofPart)
    const folders = this.#foldersIn(ofFolders)
    if (set === undefined || folders === undefined || !isReportedPart(part) || values.length !== set.positions.length)
      return undefined
    const { hello, isTyped, destinations, rememberedEnv, facts } = set
    const { key, costMs, producer, files } = part
    const args = [...hello.args]
    // A slice would keep the text of all reports in memory.
    for (const [index, at] of set.positions.entries()) args[at] = Buffer.from(values[index] ?? '').toString()
    const names = set.outputs.map((rule) => outputPath(rule, args))
    const [source = '', output = ''] = [args[set.positions[0] ?? 0], names[0]]
    const summary: ReportedSummary = {
      hello: { ...hello, args },
      job: { subject: source, compile: true, place: { at: 'cache', name: 'local', ...(producer && { producer }) } },
      ...{ isTyped, costMs, key, destinations },
      inputs: { folders, files },
      toolchains: [facts.toolchain],
      results: [{ key, isShared: true }],
      blobs: part.outputs.map(({ digest }) => digest),
      outputs: part.outputs.map(({ bytes, file }, at) => ({ name: names[at] ?? '', bytes, file })),
      step: { cwd: hello.cwd, source, output, digest: part.source },
      pastCompile: { source, output, ...(rememberedEnv && { env: rememberedEnv }), compatible: false },
    }
    return { summary, facts: factsOfPart(this.#packs, { pack, id, set, args, source: part.source }) }
  }
}

/** Parses JSON that many reports in a row have in common. */
function parserOf<T>(shape: Shape<T>): (json: string) => T | undefined {
  const recent: { readonly json: string; readonly value: T | undefined }[] = []
  return (json) => {
    const known = recent.find((each) => each.json === json)
    if (known !== undefined) return known.value
    const parsed = parseJson(json)
    const value = shape(parsed) ? parsed : undefined
    // A slice would keep the text of all reports in memory.
    recent.unshift({ json: Buffer.from(json).toString(), value })
    recent.splice(RECENT_MAX)
    return value
  }
}

interface UsedPart {
  readonly pack: Sha256Hex
  readonly id: number
  readonly set: ReportedSet
  readonly args: readonly string[]
  readonly source: string
}

/** Thousands of these are kept, so it is made where it can capture nothing else. */
function factsOfPart(packs: Pick<Packs, 'find'>, { pack: name, id, set, args, source }: UsedPart): PartHit['facts'] {
  return () => {
    const pack = packs.find(name)
    const part = pack?.find(partName(args), id)
    if (pack === undefined || part === undefined) return undefined
    const own = new Map(set.positions.map((at) => [set.hello.args[at], args[at]]))
    const sourceName = baseName(args[set.positions[0] ?? 0] ?? '')
    const files = [...filesOf(pack, part.checks)]
    const at = files.findIndex(({ path, digest }) => digest === source && baseName(path) === sourceName)
    files.unshift(...files.splice(at >= 0 ? at : files.findIndex(({ digest }) => digest === source), 1))
    const keyed = set.facts.args.map((arg) => own.get(arg) ?? arg)
    return { ...set.facts, args: keyed, tree: { files, links: [], folders: [] }, hasOnlyFiles: true }
  }
}
