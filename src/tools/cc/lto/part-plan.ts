import type { LocalReason } from '../../../action/local-reason.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { RemotePlan } from '../../../contract/action.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { identityOf } from '../keys/identity.ts'

/** One piece of a link's code generation: a partition of gcc, or a ThinLTO backend. */
interface Part extends Pick<Planned['action'], 'command' | 'inputs' | 'origins'> {
  readonly subject: string
  readonly description: ActionDescription
  readonly bytes: number
  /** The object's name on workers and in the cache, and the path to which the call writes it. */
  readonly output: string
  readonly staged: string
}

/** The first estimate for LTO bytecode, measured with gcc at -O3. */
const COST = { cpuMs: 2_000, bytes: 250_000, compiles: 1 }

/** What the plans of all parts have in common. */
export function partPlan({ hello: { cwd } }: Call, { subject, description, bytes, output, staged, ...action }: Part) {
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: {
      ...action,
      outputs: [{ path: output, kind: 'object' }],
      localOutputs: [staged],
      size: { source: inFolder(cwd, subject), bytes, prior: COST },
      identity: { ...identityOf(description), step: { cwd, source: subject, output: subject } },
    },
    // The inputs are gone when a sample would be checked, so only `--verify` compares it.
    comparison: { outputs: [output], links: false, redirectedTo: undefined },
    async deliver(launcher, { result, exitCode }) {
      const object = result.outputs.get(output)
      if (object === undefined) return false
      await launcher.write(staged, 0o666, object)
      return launcher.exit(exitCode)
    },
  } satisfies Partial<Planned>
}

export function untouchedPart(subject: string, reason: LocalReason): Untouched {
  return { kind: 'untouched', subject, isCompile: true, reason, light: false }
}

/** A worker lacks the sources that diagnostics quote. */
export const acceptSilent: RemotePlan['accept'] = ({ exitCode, outputs, stdout, stderr }) => {
  if (exitCode !== 0) return 'remote-failed'
  const result = { outputs, stdout, stderr }
  return printed(result) ? 'remote-printed' : { result, readFrom: 'copies' }
}
