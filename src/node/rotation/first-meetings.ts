import { added, amount, fields, flag, type Shaped } from '../../base/data/shape.ts'
import type { SavedStateComponents } from '../../base/state/saved-state.ts'
import { SavedMap } from '../../cache/saved-map.ts'
import { isNodeId, isNodeName, type Producer } from '../../protocols/producer.ts'

/** Four full meshes. The members that have not joined for the longest time go first. */
const MEETINGS_MAX = 1_024

const isMeeting = fields({ id: isNodeId, name: isNodeName, at: amount, excluded: added(flag) })
type Meeting = Shaped<typeof isMeeting>

/** When and under which name this node first met each member. It exposes a new identity or name before a rotation. */
export class FirstMeetings extends SavedMap<Meeting> {
  readonly #clock: SavedStateComponents['clock']

  constructor(components: SavedStateComponents) {
    super(components, { shape: isMeeting, keyOf: ({ id }) => id, max: MEETINGS_MAX })
    this.#clock = components.clock
  }

  met({ id, name }: Producer): void {
    this.set({ ...(this.get(id) ?? { id, name, at: this.#clock.wallTime() }), excluded: false })
  }

  /** Records that a rotation has left a member out. That holds until it joins again. */
  exclude(id: string): void {
    const meeting = this.get(id)
    if (meeting !== undefined) this.set({ ...meeting, excluded: true })
  }
}
