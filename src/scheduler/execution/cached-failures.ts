import { sha256 } from '../../base/digest.ts'
import { inFolder } from '../../base/file-name.ts'
import type { SyncFiles } from '../../base/sync-files.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { relevantEnvironment } from '../../tools/cc/calls/environment.ts'
import { type RandomNames, withPlaceholders } from '../../tools/cc/calls/random-names.ts'
import type { Call } from '../calls/call.ts'
import type { Produced } from './action.ts'

/*
 * Configure tests fail as often as they succeed, and the next run of the script repeats them. Such failures are cached
 * on this machine only: they are never sent to a peer, nor taken from one.
 */

export interface CachedFailuresComponents {
  readonly cache: Pick<CompileCache, 'look' | 'storeLocally'>
  readonly treeFiles: Pick<SyncFiles, 'stat'>
}

/** The key and the outputs of a call that may fail. */
export interface FallibleCall {
  readonly key: ActionKey
  readonly outputs: readonly string[]
  readonly randomNames?: RandomNames | undefined
}

/** A compiler's exit code after an error in its input. */
export const FAILED_EXIT = 1

/** What an earlier failure of the same call printed and wrote, if replaying that does all that the compiler would do. */
export async function cachedFailure(
  { cache, treeFiles }: CachedFailuresComponents,
  { hello }: Pick<Call, 'hello'>,
  call: FallibleCall,
  signal: AbortSignal,
): Promise<CompileResult | undefined> {
  if (hello.stderrIsTerminal || !leavesNothing(treeFiles, hello.cwd, call)) return undefined
  const names = call.outputs.map((name) => withPlaceholders(name, call.randomNames ?? []))
  const known = await cache.look(failureKey(call, hello), [DIAGNOSTICS, ...names], 'here', signal)
  known?.result.stored?.release()
  const stderr = known?.result.outputs.get(DIAGNOSTICS)
  const outputs = new Map([...(known?.result.outputs ?? [])].filter(([name]) => name !== DIAGNOSTICS))
  return stderr && { outputs, stdout: NOTHING, stderr }
}

/** Returns a function that stores a failure. Undefined if the same call might succeed next time. */
export function failureSaver(
  { cache, treeFiles }: CachedFailuresComponents,
  { hello }: Pick<Call, 'hello'>,
  call: FallibleCall,
  { exitCode, result: { outputs, stdout, stderr, costMs = 0 } }: Pick<Produced, 'exitCode' | 'result'>,
): (() => Promise<void>) | undefined {
  if (exitCode !== FAILED_EXIT || stdout.length > 0 || hello.stderrIsTerminal) return undefined
  // A failing compiler still writes its dependency file, and a preprocessor prints the text up to the error.
  const [main, ...others] = call.outputs
  const isWritten = (name: string) => outputs.has(withPlaceholders(name, call.randomNames ?? []))
  const unwritten = [...(main === undefined ? [] : [main]), ...others.filter((name) => !isWritten(name))]
  if (!isOfSource(Buffer.from(stderr).toString()) || !leavesNothing(treeFiles, hello.cwd, { outputs: unwritten }))
    return undefined
  return () => {
    const result = {
      outputs: new Map([[DIAGNOSTICS, stderr], ...outputs]),
      stdout: NOTHING,
      stderr: NOTHING,
      isPrivate: true,
    }
    return cache.storeLocally(failureKey(call, hello), result, costMs)
  }
}

/** A failing compiler deletes existing outputs, which a cached failure cannot do. */
function leavesNothing(
  files: Pick<SyncFiles, 'stat'>,
  cwd: string,
  { outputs }: Pick<FallibleCall, 'outputs'>,
): boolean {
  return outputs.every((name) => files.stat(inFolder(cwd, name)) === undefined)
}

/** Differs from every action key, and includes the locale of the diagnostics. */
function failureKey({ key, randomNames = [] }: FallibleCall, { env }: Call['hello']): ActionKey {
  const variables = relevantEnvironment(env).map((variable) => withPlaceholders(variable, randomNames))
  return sha256(['hybridgrid failure 1', key, ...variables.toSorted()].join('\0')) as ActionKey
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
