import type { Slot } from '../../base/slots.ts'
import type { Call } from './call.ts'

/** Changes how links run on this machine, so that their code generation can be distributed. */
export interface LocalLinks {
  /** Prepares a call that is about to run locally in `slot`. Undefined if it is no link that can be split. */
  begin(call: Call, slot: Slot): Promise<LocalLink | undefined>
}

export interface LocalLink {
  /** The command to run in place of the link's own. */
  command(argv: readonly string[]): readonly string[]
  /** Call this when the link has ended. Never rejects. */
  end(): Promise<void>
}
