import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { sha256 } from '../../../base/data/digest.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import type { Lookup } from '../../../cache/lookup.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { movedText } from '../../shared/path-map.ts'
import { relevantEnvironment } from '../calls/environment.ts'
import type { ActionDescription } from './action-key.ts'

/*
 * Configure tests fail as often as they succeed, and the next run of the script repeats them. Such failures are cached
 * on this machine only: they are never sent to a peer, nor taken from one.
 */

/** A compiler's exit code after an error in its input. */
const FAILED_EXIT = 1

/** Where the failure of a test with these `outputs` is stored. `own` is the place of its success. */
export function failureLookup(
  files: Pick<SyncFiles, 'stat'>,
  { cwd, env, stderrIsTerminal }: Call['hello'],
  own: Lookup,
  { outputs = [], randomNames = [] }: Pick<ActionDescription, 'outputs' | 'randomNames'>,
): Lookup {
  // The key includes the locale of the diagnostics.
  const variables = relevantEnvironment(env).map((variable) => movedText(variable, randomNames))
  // A failing compiler deletes existing outputs, which a cached failure cannot do.
  const isRepeatable = (absent: readonly string[]) =>
    !stderrIsTerminal && absent.every((name) => files.stat(inFolder(cwd, name)) === undefined)
  return {
    key: sha256(['hybridgrid failure 1', own.key, ...variables.toSorted()].join('\0')) as ActionKey,
    isLocal: true,
    exitCode: FAILED_EXIT,
    names: [DIAGNOSTICS, ...own.names],
    toStored(made) {
      // A failing compiler still writes its dependency file, and a preprocessor prints the text up to the error.
      const unwritten = outputs.filter((name, at) => at === 0 || !made.outputs.has(name))
      const result = made.stdout.length === 0 && isRepeatable(unwritten) ? own.toStored(made) : undefined
      if (result === undefined || !isOfSource(asBuffer(result.stderr).toString())) return undefined
      return { outputs: new Map([[DIAGNOSTICS, result.stderr], ...result.outputs]), stdout: NOTHING, stderr: NOTHING }
    },
    fromStored(result) {
      const stderr = bytesOf(result.outputs.get(DIAGNOSTICS))
      const written = new Map([...result.outputs].filter(([name]) => name !== DIAGNOSTICS))
      return stderr && isRepeatable(outputs) ? own.fromStored({ ...result, outputs: written, stderr }) : undefined
    },
  }
}

/**
 * Whether all errors are in the source or its options, or are undefined symbols. A full disk, lack of memory or a crash is temporary,
 * and so may be any message that is not recognized.
 */
function isOfSource(diagnostics: string): boolean {
  const lines = diagnostics.split('\n')
  const errors = lines.filter(
    (line, at) => /error|ld:/i.test(line) && !QUOTED.test(line) && !CARET.test(lines[at + 1] ?? ''),
  )
  const missing = lines.some((line) => UNDEFINED.test(line))
  return (
    !TEMPORARY.test(diagnostics) &&
    errors.some((line) => IN_SOURCE.test(line) || BAD_OPTION.test(line) || (missing && LINK_FAILED.test(line))) &&
    errors.every((line) => KNOWN_LINES.some((known) => known.test(line)))
  )
}

/** A quoted source line (`   12 |   int x`) or the caret line below it. */
const QUOTED = /^ *\d* \|/
/** Before version 17, clang quotes a line without a margin. Only the caret line below it gives it away. */
const CARET = /^[ ~]*\^[ ~]*$/
const BAD_OPTION =
  /^(?:[\w.+-]+: )?error: (?:unrecognized command.line option|unknown (?:warning option|argument)|.*\[-Werror[^\]]*\]$)/
const IN_SOURCE = /^[^\s:]+:\d+(?::\d+)?: (?:fatal )?error: /
const UNDEFINED = /: undefined reference to [`'][^`']+'$/
const LINK_FAILED =
  /^(?:collect2: error: ld returned 1 exit status|[\w.+-]+: error: linker command failed with exit code 1 \(use -v to see invocation\))$/
const IN_FUNCTION = /: in function [`'][^`']+':$/
const REMARK = /^[^\s:]+:(?:\d+:)*(?: In function .*| (?:warning|note): .*)$/
const SUMMARY =
  /^(?:cc1\w*: (?:all|some) warnings being treated as errors|(?:\d+ warnings? and )?\d+ errors? generated\.)$/
const KNOWN_LINES = [IN_SOURCE, BAD_OPTION, UNDEFINED, LINK_FAILED, IN_FUNCTION, REMARK, SUMMARY]
/** Messages of temporary errors. A missing file is not one of them, because the key covers it. */
const TEMPORARY =
  /no space left|cannot allocate|out of memory|memory exhausted|too many open|permission denied|input\/output|quota|temporarily|read-only|file size limit|terminated program|killed|internal compiler|error (?:reading|writing|closing)|cannot (?:open|create|write|close)|final link failed/i

const DIAGNOSTICS = 'stderr'
const NOTHING = new Uint8Array()
