import { fields, type Shaped, word } from '../base/data/shape.ts'
import { isPort } from './common-fields.ts'

/** Spec: docs/protocols/rotate.md. One request per session. */
export const ROTATE_PROTOCOL = '/hybridgrid/rotate/1.0.0'

/** A request takes about 50 bytes. */
export const ROTATE_FRAME_MAX_BYTES = 1_024

/** Time for a member to write one small file and answer, even while it compiles on every core. */
export const ROTATE_ANSWER_MS = 15_000

const KEY_BYTES = 32

export const isRotateRequest = fields({
  key: (value): value is Uint8Array => value instanceof Uint8Array && value.length === KEY_BYTES,
  port: isPort,
})

export const ROTATE_OUTCOMES = ['accepted', 'blocked', 'read-only', 'changed'] as const

export const isRotateReply = fields({ outcome: word(...ROTATE_OUTCOMES) })
export type RotateOutcome = Shaped<typeof isRotateReply>['outcome']
