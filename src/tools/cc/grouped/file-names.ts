import { markedFiles } from '../../../action/line-markers.ts'
import type { SourceOutput } from './group-output.ts'

const NODE = /^ {2}header_(\d+) \[ shape="box", label="(.*)"\];$/gm
const FIRST_MARKER = /^(?:# 1 "<built-in>"\n)?# 1 "(.*)"\n/
const MARKER_MAX_BYTES = 8192

/**
 * clang's `SourceManager` keeps the first name by which a process has read a file. That name appears in line markers and
 * `__FILE__`, and quoted includes are looked up beside it. The include graph, however, has the first name that each source
 * asked for. So a source gets the same text as alone if these two names agree for all its files.
 */
export class FileNames {
  readonly #sysroot: string
  /** By the number that the process has given the file. */
  readonly #labels = new Map<string, string>()
  /** A source that includes nothing is missing from its own graph, so it has no label. */
  readonly #sources: string[] = []

  constructor(sysroot: string) {
    this.#sysroot = sysroot
  }

  /** Whether a source has got the names that it asked for. Call this for every source of the process, in order. */
  areOwn(source: string, { text, stderr: graph }: SourceOutput, prerequisites: readonly string[]): boolean {
    const marked = markedFiles(text)
    const listed = new Set(prerequisites)
    const asked = new Set([source])
    const [firstMarker = ''] = FIRST_MARKER.exec(text.toString('latin1', 0, MARKER_MAX_BYTES)) ?? []
    let areOwn = markedFiles(Buffer.from(firstMarker, 'latin1')).has(source)
    for (const [, file = '', label = ''] of Buffer.from(graph, 'latin1').toString().matchAll(NODE)) {
      if (!this.#labels.has(file)) this.#labels.set(file, label)
      // A label may have lost the sysroot, so it stands for either of two names.
      const [name, other] = marked.has(label) ? [label, this.#sysroot + label] : [this.#sysroot + label, label]
      areOwn &&= this.#labels.get(file) === label && marked.has(name) && !listed.has(other)
      asked.add(name)
    }
    this.#sources.push(source)
    return areOwn && this.#sources.every((name) => asked.has(name) || !marked.has(name))
  }
}
