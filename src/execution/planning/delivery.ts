import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { disposable } from '../../base/async/disposable.ts'
import { bytesOf, type Content, isInStore, loaded } from '../../base/data/content.ts'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { DiagnosticsReader, Produced } from '../../contract/action.ts'
import { type LauncherConnection, printAll } from '../calls/launcher-connection.ts'
import type { ToolComponents } from './components.ts'

type Output = readonly [path: string, content: Content]

/** Has the launcher write a result's files, print its diagnostics and exit. False if a file could not be written. */
export async function writeFiles(
  { pendingOutputs }: ToolComponents,
  modeOf: (path: string) => number,
  launcher: LauncherConnection,
  { result, exitCode }: Pick<Produced, 'result' | 'exitCode'>,
  note?: string,
): Promise<boolean> {
  const { outputs, stored } = result
  const fileOf = ([path, content]: Output) => (isInStore(content) ? content.file : stored?.files.get(path))
  const write = async (files: typeof outputs, sourceOf?: typeof fileOf) => {
    for (const [path, content] of files) {
      if (path === STDOUT_NAME) launcher.print('stdout', bytesOf(content))
      else await launcher.write(path, modeOf(path), content, sourceOf?.([path, content]))
    }
    printAll(launcher, result, note)
    return launcher.exit(exitCode)
  }
  const writing = pendingOutputs.begin(launcher.hello.cwd, launcher.isRecording ? [] : outputs.keys())
  using _writing = disposable(() => writing.end())
  if (await write(outputs, fileOf)) return true
  if (![...outputs].some(fileOf)) return false
  // The cache's file may have been damaged since it was verified.
  stored?.doubt()
  const inMemory = ifThere(() => loaded(outputs))
  return inMemory !== undefined && (await write(inMemory))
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
