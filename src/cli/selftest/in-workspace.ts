import { setMaxListeners } from 'node:events'
import { messageOf } from '../../base/errors.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { nativeRemedy } from '../package-folder.ts'
import { launcherProgram } from '../wrappers/launcher-program.ts'
import { checkGroups } from './group-check.ts'
import { checkLinkCache } from './link-check.ts'
import type { LocalCompiler } from './local-compiler.ts'
import { localNode } from './local-node.ts'
import type { Report } from './report.ts'
import { programRunner } from './run-program.ts'
import { runSelftest, type SelftestInit } from './run-selftest.ts'
import { checkNativeStart } from './start-check.ts'
import { Workspace } from './workspace.ts'

/** Runs the self-test in a temporary directory, and removes that afterwards. */
export async function inWorkspace(
  context: Context,
  { status, progress }: { readonly status: NodeStatus; readonly progress: (step: string) => void },
  init: SelftestInit,
): Promise<Report> {
  const { clock, random, stateDirectory, cwd, interrupted } = context
  const { HG_MESH_KEY: key } = context.env
  const env = { ...context.env, HG_MESH_KEY: key && resolveUserPath(cwd, key) } // The compiles run in another directory.
  const launcher = launcherProgram()
  if (launcher === undefined) throw new CommandError(EXIT.failed, 'the launcher is not built', nativeRemedy)
  const node = localNode(context, status)
  const workspace = new Workspace({ clock, random, node, run: programRunner(clock) }, { stateDirectory, env, launcher })
  const ended = new AbortController()
  const signal = AbortSignal.any([interrupted, ended.signal])
  setMaxListeners(0, signal) // One for each peer.
  try {
    const { directory } = workspace
    const checkCompiler = async (compiler: LocalCompiler) => ({
      linkCache: await checkLinkCache({ clock }, { compiler, directory, env }, signal),
      groups: await checkGroups(context.ask, { command: compiler.command, cwd: directory, env }),
      nativeStart: await checkNativeStart(
        { clock, workspace },
        { launcher: launcher.file, stateDirectory, env },
        signal,
      ),
    })
    return await runSelftest({ clock, node, workspace, progress, checkCompiler }, init, signal)
  } finally {
    ended.abort() // After an error, checks of other peers may still be running.
    await workspace.remove().catch((error) => {
      context.terminal.err(`warning: ${workspace.directory} could not be removed: ${messageOf(error)}\n`)
    })
  }
}
