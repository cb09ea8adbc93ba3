import type { ArchivedPacks } from '../cache/pack-entry.ts'
import { MarkerSearch, systemMarkerFiles, withAncestors } from '../execution/privacy/marker.ts'
import { temporarySigner } from '../node/libp2p/peer-signatures.ts'
import { Packs } from '../repeats/packs/packs.ts'
import { shippedPacks } from '../repeats/packs/shipped-packs.ts'
import type { StoppedCache } from './cache-access.ts'
import type { Context } from './command.ts'

/** The packs of a node that is not running, for an import or an export. `name` is the node's. */
export function stoppedPacks(
  context: Context,
  { cache: { records }, rules }: StoppedCache,
  name: string,
): ArchivedPacks {
  const { clock } = context
  const packs = new Packs({ clock, records })
  const markers = new MarkerSearch(systemMarkerFiles)
  const isMarkedFolder = (folder: string) =>
    markers.findsIn(withAncestors([folder, systemMarkerFiles.realPath(folder)]))
  return {
    shipped: shippedPacks({ packs, records, rules, isMarkedFolder }),
    flush: () => packs.flush(),
    async signer() {
      const { id, signatures } = await temporarySigner()
      return { clock, rules, producer: { id, name }, signatures }
    },
  }
}
