import { encode } from 'cborg'
import { added, amount, fields, flag, list, type Shaped } from '../../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import { isNodeId, isNodeName, type Producer } from '../../protocols/producer.ts'

/** Four full meshes. The members that have not joined for the longest time go first. */
const MEETINGS_MAX = 1_024

const isMeeting = fields({ id: isNodeId, name: isNodeName, at: amount, excluded: added(flag) })
type Meeting = Shaped<typeof isMeeting>

/** When and under which name this node first met each member. It exposes a new identity or name before a rotation. */
export class FirstMeetings {
  readonly #components: SavedStateComponents
  readonly #saved: SavedState
  readonly #meetings = new Map<string, Meeting>()

  constructor(components: SavedStateComponents) {
    this.#components = components
    const stored = decodeAs(list(isMeeting, MEETINGS_MAX), components.file.read()) ?? []
    for (const meeting of stored) this.#meetings.set(meeting.id, meeting)
    this.#saved = new SavedState(components, () => encode([...this.#meetings.values()]))
  }

  get(id: string): Meeting | undefined {
    return this.#meetings.get(id)
  }

  met({ id, name }: Producer): void {
    const first = this.#meetings.get(id) ?? { id, name, at: this.#components.clock.wallTime() }
    this.#meetings.delete(id)
    this.#meetings.set(id, { ...first, excluded: false })
    const [oldest] = this.#meetings.keys()
    if (oldest !== undefined && this.#meetings.size > MEETINGS_MAX) this.#meetings.delete(oldest)
    this.#saved.changed()
  }

  /** Records that a rotation has left a member out. That holds until it joins again. */
  exclude(id: string): void {
    const meeting = this.#meetings.get(id)
    if (meeting !== undefined) this.#meetings.set(id, { ...meeting, excluded: true })
    this.#saved.changed()
  }

  flush(): Promise<void> {
    return this.#saved.flush()
  }
}
