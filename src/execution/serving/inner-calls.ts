import type { Slot } from '../../base/async/slots.ts'
import type { Random } from '../../base/random.ts'
import type { StepServer, Steps } from '../../contract/local-run.ts'
import type { Planned, RunPart, Split, Untouched } from '../../contract/tool.ts'
import type { Call } from '../calls/call.ts'
import type { Privacy } from '../privacy/privacy.ts'

/** Tells which running call an inner call belongs to. */
const PARENT_VARIABLE = 'HG_PARENT_CALL'

interface InnerCallsComponents {
  readonly random: Random
  readonly privacy: Pick<Privacy, 'ofJob'>
}

export interface OpenSteps extends Steps {
  /** Whether the run has accepted inner calls. */
  readonly areAccepted: boolean
  /** Call it when the run has ended. Never rejects. */
  close(): Promise<void>
}

/** A running command may call the launcher for its steps. This finds the call that each such inner call belongs to. */
export class InnerCalls {
  readonly #components: InnerCallsComponents
  readonly #running = new Map<string, { readonly parent: Call; readonly server: StepServer }>()

  constructor(components: InnerCallsComponents) {
    this.#components = components
  }

  /** The steps of one local run. */
  open(parent: Call, slot: Slot): OpenSteps {
    const servers = new Map<string, StepServer>()
    return {
      slot,
      get areAccepted() {
        return servers.size > 0
      },
      accept: (server) => {
        const id = this.#components.random.hex(8)
        servers.set(id, server)
        this.#running.set(id, { parent, server })
        return `${PARENT_VARIABLE}=${id}`
      },
      close: async () => {
        for (const [id, server] of servers) {
          this.#running.delete(id)
          await server.end?.()
        }
      },
    }
  }

  /** Serves an inner call. Its parent may be unknown: the node was restarted, or the parent was killed. */
  readonly split: Split = {
    logsParts: true,
    serve: async (inner, run) => {
      const { launcher, hello, env } = inner
      const { parent, server } = this.#running.get(env.get(PARENT_VARIABLE) ?? '') ?? {}
      if (parent === undefined || server === undefined) await launcher.become([hello.compiler, ...hello.args])
      else await server.serve(inner, this.#inheriting(parent, server, run))
      return true
    },
  }

  #inheriting(call: Call, { origins }: StepServer, run: RunPart): RunPart {
    if (origins === undefined) return run
    const inherit = (planned: Planned | Untouched): Planned | Untouched => {
      if (planned.kind === 'untouched') return planned
      const { action, remote } = planned
      return {
        ...planned,
        onSent: call.guess?.onSent,
        action: { ...action, origins: [...origins, ...(action.origins ?? [])] },
        remote: remote && {
          ...remote,
          prepare: async (peer) => this.#components.privacy.ofJob({ call }) ?? remote.prepare?.(peer),
        },
      }
    }
    return (part, plan) => run(part, plan && (async (step) => inherit(await plan(step))))
  }
}
