import { textUpTo } from '../base/data/shape.ts'
import { NAME_MAX_LENGTH, PEER_ID_MAX_LENGTH } from '../base/limits/limits.ts'
import { type Decoded, map } from './schema.ts'

export const isNodeId = textUpTo(PEER_ID_MAX_LENGTH)
export const isNodeName = textUpTo(NAME_MAX_LENGTH)

export const PRODUCER = map({ id: isNodeId, name: isNodeName })

/** The machine that ran a compiler. It carries its name, since it may be off when somebody asks. */
export type Producer = Decoded<typeof PRODUCER>
