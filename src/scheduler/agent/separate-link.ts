import type { SeparateCalls } from '../../compiler/calls/invocation.ts'
import type { LocalLimit } from '../execution/call.ts'
import type { PendingOutputs } from '../execution/pending-outputs.ts'
import type { LauncherConnection } from './launcher-connection.ts'
import { runParts } from './separate-parts.ts'

type Serve = (part: LauncherConnection, localLimit?: LocalLimit) => Promise<unknown>

/**
 * Serves a call that compiles and links as one call for each source and one for the link. False if it has to run as one
 * after all; nothing was printed then. That includes a compile that fails, since drivers differ in what they do next.
 */
export async function serveCompilesAndLink(
  pendingOutputs: Pick<PendingOutputs, 'begin'>,
  launcher: LauncherConnection,
  { compiles, link }: Required<SeparateCalls>,
  serve: Serve,
): Promise<boolean> {
  const claim = pendingOutputs.begin(launcher.hello.cwd, [link.prefix])
  try {
    // A parallel build may run one recipe twice at once, and each call would remove the other's objects.
    if (claim.shared) return false
    const parts = await runParts(launcher, compiles, (part, at, limit) => {
      launcher.temporary(link.objects[at] ?? '')
      return serve(part, limit)
    })
    if (parts === undefined || parts.some(({ exitCode }) => exitCode !== 0)) return false
    for (const part of parts) await part.flush()
    launcher.commit()
    await serve(linkLauncher(launcher, link.args))
    return true
  } finally {
    claim.end()
  }
}

/** The same launcher with the link's arguments. It runs the link as a child, so that it can remove the objects afterwards. */
function linkLauncher(launcher: LauncherConnection, args: readonly string[]): LauncherConnection {
  const { hello, closed, pid, suspension } = launcher
  /** A launcher starts no child after it could not write an object. */
  let lacksObject = false
  const run: LauncherConnection['run'] = async (request) => {
    const child = lacksObject ? undefined : await launcher.run(request)
    lacksObject = child === undefined
    return child
  }
  return {
    hello: { ...hello, args: [...args] },
    closed,
    pid,
    suspension,
    run,
    async become(argv) {
      const child = await run({ argv, stdout: 'inherit', stderr: 'inherit', maxBytes: 0 })
      if (child === undefined) await launcher.become([hello.compiler, ...hello.args])
      else await launcher.exit(child.exitCode ?? 128 + (child.signal ?? 0))
    },
    sees: (places) => launcher.sees(places),
    write: (...file) => launcher.write(...file),
    commit: () => launcher.commit(),
    temporary: (path) => launcher.temporary(path),
    print: (stream, text) => launcher.print(stream, text),
    exit: (code) => launcher.exit(code),
  }
}
