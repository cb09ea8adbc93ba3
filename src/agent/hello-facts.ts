import { isSha256 } from '../base/data/digest.ts'
import { COMMAND_ENTRY, TRACED_VIEW } from '../base/launcher/launcher-constants.ts'
import { RECORD_ENTRY, RECORD_FAILURES, type RecordFailure } from '../base/launcher/record-constants.ts'
import { isNormalPath } from '../base/paths/normal-path.ts'
import { isProcessPath } from '../base/paths/process-path.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'

/** No time zone is a whole day away from UTC, but TZ allows up to 25 hours. */
const UTC_OFFSET_MAX_SECONDS = 25 * 3600
const FAILURE_BY_CODE = new Map(
  Object.entries(RECORD_FAILURES).map(([name, code]) => [`${code}`, name as RecordFailure]),
)

/** Takes what a launcher says about itself off the end of its environment. An older launcher says less. */
export function withFacts(sent: LauncherHello): { readonly hello: LauncherHello; readonly pid: number | undefined } {
  const env = [...sent.env]
  const take = (prefix: string) => (env.at(-1)?.startsWith(prefix) ? env.pop()?.slice(prefix.length) : undefined)
  const pid = take('HG_LAUNCHER_PID=')
  const offset = take('HG_UTC_OFFSET=') ?? ''
  const realCwd = take('HG_REAL_CWD=') ?? ''
  const [record = '', crc] = take(RECORD_ENTRY)?.split(' ') ?? []
  const commandTracer = take(COMMAND_ENTRY)
  // The cache's index keeps these names. A part of a string would keep the whole environment in memory.
  const [own = '', sign, setName = ''] = structuredClone(record).split(/([-+*])/)
  const [name = '', ...codes] = own.split(':')
  const set = isSha256(setName) && { set: { name: setName, holds: sign === '+', isRetry: sign === '*' } }
  const failures = codes.flatMap((code) => FAILURE_BY_CODE.get(code) ?? [])
  const hasOffset = /^-?\d+$/.test(offset) && Math.abs(Number(offset)) <= UTC_OFFSET_MAX_SECONDS
  const hasRealCwd = realCwd === '/' || isNormalPath(realCwd)
  const hello = {
    ...sent,
    env,
    ...(hasOffset && { utcOffsetSeconds: Number(offset) }),
    ...(hasRealCwd && { realCwd }),
    ...(sent.fileView.endsWith(TRACED_VIEW) && { isTraced: true }),
    ...(commandTracer !== undefined && { commandTracer }),
    ...(isSha256(name) && { record: { name, crc: crc === undefined ? undefined : Number(crc), failures, ...set } }),
    // Such a path would lead the node to its own directory.
    ...(isProcessPath(sent.cwd) && (hasRealCwd ? { cwd: realCwd } : { fileView: `${sent.fileView} ${sent.cwd}` })),
  }
  return { hello, pid: pid === undefined ? undefined : Number(pid) }
}
