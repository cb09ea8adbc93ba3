import { isBelow } from '../../base/paths/is-below.ts'
import type { SharingAdvice } from '../../cache/miss-reason.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { INCLUDE_VARIABLES } from '../cc/calls/environment.ts'
import type { ActionDescription } from '../cc/keys/action-key.ts'
import { mayBeRedirected } from '../cc/plans/comparison.ts'
import type { HostRun } from './host-compiler.ts'
import type { NvccCommand } from './nvcc-command.ts'

export interface DirectoryQuery {
  readonly command: NvccCommand
  readonly runs: readonly HostRun[]
  readonly target: string
  readonly sharesDebugInfo: boolean
  readonly pass: number
}

/** Options that may record the directory. Relocatable device code needs a module ID that differs between builds. */
const MAY_RECORD = /^-(?:g(?!0$)|flto|fsanitize|Wa,|Wp,|X|D__CUDACC_RDC__|-?frandom-seed)/
/** These record it only in the host's DWARF. */
const HOST_DEBUG_INFO = /^-g(?:(?:gdb)?[1-3]?|dwarf(?:-\d)?)$/
/** Code for link-time optimization keeps all of the debug metadata from which line tables are made. */
const DEVICE_LTO = /^--?(?:d?lto|dlink-time-opt|gen-opt-lto)$|\blto_\d/

const SAME_DIRECTORY = 'Build in the same directory each time.'
const ABSOLUTE_PATHS = 'Name sources and include directories by absolute paths, outside the build directory.'
const SHARE_DEBUG_INFO = "Use `hgbuild --shared-debug-info`, which accepts an earlier build's directory there."

/** What binds a call's result to its working directory. Undefined if the call only writes there. */
export function directoryObstacle(table: PathTable, query: DirectoryQuery): SharingAdvice | undefined {
  const { command, runs, target, sharesDebugInfo, pass } = query
  const { source, recordsTimes, hasDeviceDebug, options } = command
  const advice = (why: string, remedy: string) => ({ why, remedy, needsRecipe: false })
  const hostArgs = runs.flatMap(({ invocation }) => invocation.args)
  const recording = hasDeviceDebug
    ? '-G'
    : (options.find((arg) => arg.includes('frandom-seed') || (recordsTimes && DEVICE_LTO.test(arg))) ??
      hostArgs.find((arg) => MAY_RECORD.test(arg) && !HOST_DEBUG_INFO.test(arg))?.replace('-D__CUDACC_RDC__', '-rdc'))
  // An option's value may be secret.
  if (recording !== undefined)
    return advice(`with \`${recording.split(/[=,]/)[0]}\`, its object may depend on the directory`, SAME_DIRECTORY)
  if (!runs.every(({ invocation }) => mayBeRedirected(invocation, target)))
    return advice('its host compiler may record the path of the object', SAME_DIRECTORY)
  if (!source.startsWith('/') || runs.some(readsInDirectory))
    return advice('nvcc looks for inputs in the working directory', ABSOLUTE_PATHS)
  if (sharesDebugInfo) return undefined
  if (hostArgs.some((arg) => HOST_DEBUG_INFO.test(arg)))
    return advice('its debug information names the working directory', SHARE_DEBUG_INFO)
  // Line tables name the directory only if cicc has to complete a relative name.
  const paths = recordsTimes ? runs.flatMap(({ tree }) => tree.shipment.tree.files.map(({ path }) => path)) : []
  const renaming = [...new Set(paths)].find((path) => table.fact(table.lookup(path, pass), LINE_DIRECTIVES) !== 'none')
  if (renaming === undefined) return undefined
  return advice(`with \`#line\` in ${renaming}, its line tables may name the working directory`, SHARE_DEBUG_INFO)
}

function readsInDirectory({ invocation, tree: { request, shipment } }: HostRun): boolean {
  const { files, links } = shipment.tree
  // nvcc's own `-include` options have plain names, which are found in the search path.
  const isRelative = invocation.options.some(
    ({ args: [name], path = '/' }) => !path.startsWith('/') && (name !== '-include' || path.includes('..')),
  )
  const searchesRelative = request.env.some((variable) => {
    const [name = '', value = ''] = variable.split(/=(.*)/s)
    return INCLUDE_VARIABLES.has(name) && value.split(':').some((path) => !path.startsWith('/'))
  })
  return isRelative || searchesRelative || [...files, ...links].some(({ path }) => isBelow(path, request.cwd))
}

/** Verdicts on the headers of several large projects. */
const LINE_DIRECTIVES = { of: (bytes: Buffer) => (mayHaveLineDirective(bytes) ? 'some' : 'none'), keptMax: 32_768 }

/** Whether a source may have `#line` or a line marker, in any spelling. */
export function mayHaveLineDirective(bytes: Buffer): boolean {
  const spliced = bytes.toString('latin1').replace(/(?:\\|\?\?\/)[ \t]*(?:\r\n?|\n)/g, '')
  return LINE_DIRECTIVE.test(spliced)
}

/** The directive's name may follow a comment, unless that is all of the line. */
const LINE_DIRECTIVE =
  /(?:^(?:\xef\xbb\xbf)?|\*\/)[ \t\f\v\0]*(?:#|%:|\?\?=)[ \t\f\v\0]*(?:line\b|\d|\/\*(?!(?:(?!\*\/).)*\*\/[ \t]*$))/m

/** What the key of such a call covers. Arguments that name the directory still count. */
export function withoutDirectory(description: ActionDescription): ActionDescription {
  const { cwd, tree } = description
  const folders = tree.folders.filter((path) => !isBelow(path, cwd) && !isBelow(cwd, path))
  return { ...description, cwd: '', tree: { files: tree.files, links: tree.links, folders } }
}
