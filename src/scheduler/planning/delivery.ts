import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { messageOf } from '../../base/errors.ts'
import { STDOUT_NAME } from '../../base/file-name.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'
import { printAll } from '../calls/launcher-connection.ts'
import type { DiagnosticsReader, Produced } from '../execution/action.ts'
import type { ToolComponents } from './tool.ts'

/** Has the launcher write a result's files, print its diagnostics and exit. False if a file could not be written. */
export async function writeFiles(
  { pendingOutputs }: ToolComponents,
  modeOf: (path: string) => number,
  launcher: LauncherConnection,
  { result, exitCode }: Pick<Produced, 'result' | 'exitCode'>,
  note?: string,
): Promise<boolean> {
  const { outputs, stored } = result
  const write = async (copies: typeof stored) => {
    for (const [path, bytes] of outputs) {
      if (path === STDOUT_NAME) launcher.print('stdout', bytes)
      else await launcher.write(path, modeOf(path), bytes, copies?.files.get(path))
    }
    printAll(launcher, result, note)
    return launcher.exit(exitCode)
  }
  const writing = pendingOutputs.begin(launcher.hello.cwd, outputs.keys())
  try {
    if (await write(stored)) return true
    if (stored === undefined || stored.files.size === 0) return false
    // The bytes in memory were verified, but the cache's file may have been damaged since.
    stored.doubt()
    return await write(undefined)
  } finally {
    writing.end()
  }
}

/** Runs a call as it is after an internal error. */
export async function leaveToCompiler(
  { log }: Pick<ToolComponents, 'log'>,
  launcher: LauncherConnection,
  error: unknown,
  argv: readonly string[] = [launcher.hello.compiler, ...launcher.hello.args],
): Promise<void> {
  const { args } = launcher.hello
  log.warn('a call was left to the local compiler after an error', { why: messageOf(error), args })
  await launcher.become(argv).catch(() => undefined) // It notices the closed socket by itself.
}

/** For a tool whose messages do not depend on who reads them. */
export const VERBATIM_READER: DiagnosticsReader = {
  format: PLAIN_FORMAT,
  ownFormat: PLAIN_FORMAT,
  isCommon: async () => true,
  show: async (stderr) => stderr,
  showOwn: async (stderr) => stderr,
}
