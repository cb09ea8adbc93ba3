import { dirname, resolve } from 'node:path'
import { bytesOf } from '../../../base/data/content.ts'
import { sha256 } from '../../../base/data/digest.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { joinPaths } from '../../../cache/inputs/input-paths.ts'
import type { DiagnosticsReader } from '../../../contract/action.ts'
import type { CcComponents, LinkComponents } from '../components.ts'
import { actionKey } from '../keys/action-key.ts'
import { objectTimes, withObjectTimes } from '../links/mach-o/debug-map.ts'
import { DEPENDENCY_INFO_OPTION, dependencyInfoArgs, parseDependencyInfo } from '../links/mach-o/dependency-info.ts'
import type { MachOLink } from '../links/mach-o/mach-o-linkers.ts'
import type { LinkAction } from './link-action.ts'

/** lld repeats a library's path for each library that it re-exports. */
const REPORT_MAX_BYTES = 16 * 1024 * 1024
/** What a linker can find by itself. The object that LTO made, which is always gone, is none of these. */
const LIBRARY = /\.(?:a|dylib|tbd|so)$|\.framework\//

/**
 * A Mach-O link. Its linker reports the inputs only while it links, so the key has two steps: the command and the files
 * that it names lead to the paths that were reported last time, and the files at those paths lead to the result.
 */
export class ReportedLink {
  /** Where the linker writes its report. */
  readonly path: string
  /** Whether the linker has passed its probe; a promise while that runs. */
  readonly verdict: boolean | Promise<boolean>
  readonly #components: CcComponents
  readonly #links: LinkComponents
  readonly #link: MachOLink
  readonly #cwd: string

  constructor(components: CcComponents, links: LinkComponents, link: MachOLink, cwd: string) {
    this.#components = components
    this.#links = links
    this.#link = link
    this.#cwd = cwd
    this.path = components.temporaryFile('.dat')
    this.verdict = links.verdicts.of(link)
  }

  get args(): readonly string[] {
    return dependencyInfoArgs(this.path)
  }

  /**
   * The paths that the link has read or tried. Undefined unless it reported them, and wrote only its output. A library that
   * it read but that does not exist is an install name, unless its directory has changed: `folders` lists those.
   */
  report(): { readonly paths: readonly string[]; readonly folders: readonly string[] } | undefined {
    const bytes = this.#components.table.read(this.path, REPORT_MAX_BYTES)
    const report = bytes && parseDependencyInfo(bytes)
    if (report?.outputs.length !== 1) return undefined
    // lld also lists the members of archives, by names that unrelated objects may have.
    const { inputs } = this.#links
    const members = inputs.membersOf(this.#cwd, report.inputs)
    const named = new Set(this.#link.command.files)
    const read = report.inputs.filter((path) => named.has(path) || !members.has(path))
    const { table } = this.#components
    const libraries = read.filter((path) => LIBRARY.test(path)).map((path) => resolve(this.#cwd, path))
    const folders = new Set(libraries.filter((path) => table.stat(path) === undefined).map(dirname))
    return { paths: [...new Set([...read, ...report.missing])].sort(), folders: [...folders] }
  }

  /** The action with the files that are at `paths` now. */
  completed(named: LinkAction, paths: readonly string[]): LinkAction | undefined {
    const found = this.#links.inputs.ofPaths(this.#cwd, paths)
    if (found === undefined) return undefined
    const { tree, env } = named.description
    const files = [...new Map([...tree.files, ...found.files].map((file) => [file.path, file])).values()]
    const description = {
      ...named.description,
      env: [...env, `reported ${sha256(JSON.stringify(paths))}`],
      tree: { ...tree, files },
    }
    return {
      ...named,
      files,
      paths: joinPaths(named.paths, found.paths),
      isComplete: async () => (await named.isComplete()) && found.isComplete(),
      description,
      key: actionKey(description),
    }
  }

  /** The result with the objects' present times in its debug map; `result` itself if it has them. */
  refreshed(result: CompileResult): CompileResult | undefined {
    const { output } = this.#link.command
    const stored = bytesOf(result.outputs.get(output)) ?? new Uint8Array()
    const before = Buffer.from(stored.buffer, stored.byteOffset, stored.length)
    const after = withObjectTimes(before, objectTimes(this.#components.table, this.#cwd))
    if (after === before) return result
    const { stored: _files, ...rest } = result
    return after && { ...rest, outputs: new Map([[output, after]]) }
  }

  /** Makes the link run again as it was typed if our option may have caused its messages, or its failure. */
  guarded<Reader extends DiagnosticsReader>(reader: Reader): Reader {
    const showOwn = async (stderr: Uint8Array) => {
      const text = Buffer.from(stderr).toString()
      const isBlamed = text.includes(DEPENDENCY_INFO_OPTION) || text.includes(this.path)
      const mayBeUnknown = this.verdict !== true && this.#components.table.stat(this.path) === undefined
      return isBlamed || (mayBeUnknown && text !== '') ? undefined : reader.showOwn(stderr)
    }
    return { ...reader, showOwn }
  }
}
