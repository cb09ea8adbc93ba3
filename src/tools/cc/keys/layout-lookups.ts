import { encode } from 'cborg'
import { Tree } from '../../../action/tree.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { isSha256, sha256 } from '../../../base/data/digest.ts'
import { added, fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import type { Lookup } from '../../../cache/lookup.ts'
import { MANIFEST_MAX_BYTES, type Manifest, type Manifests, type RecentManifests } from '../../../cache/manifests.ts'
import type { FoundElsewhere } from '../../../cache/previous-actions.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import { sharingAdvice } from '../sharing/advice.ts'
import type { ActionDescription } from './action-key.ts'
import { inLayout, type Layout, layoutOf } from './layout.ts'
import { type DirectoryFacts, mappedFolders } from './movable.ts'
import { compilePaths, examineDirectories } from './movable-directories.ts'
import { formAt, locationOf } from './project-location.ts'

const isKey = (value: unknown): value is ActionKey => isSha256(value)
const texts = list(text, MANIFEST_MAX_BYTES)

/** Leads from a layout's digest to a result, which thus keeps the one key that workers and the result rules know it by. */
const isLayoutManifest = fields({
  digest: text,
  key: isKey,
  site: added(fields({ root: text, cwd: text, freeName: added(text) })),
  directories: texts,
  outputs: texts,
  checksums: added(texts),
})

/** Replicas keep the first manifest of a key. If its result is gone, the next compile uses the next of this many keys. */
const MANIFESTS_MAX = 4

/** Finds the result of a compile that differed only in its directories, on this machine and then wherever results are shared. */
export function layoutLookups(
  { key, description }: { readonly key: ActionKey; readonly description: ActionDescription },
  compileFacts: DirectoryFacts,
) {
  const examined = () =>
    Tree.of(description.tree).layout(key, () => {
      const paths = compilePaths(compileFacts)
      const { movable, obstacles } = examineDirectories(compileFacts, paths)
      return { layout: layoutOf(description, compileFacts, paths, movable), obstacles }
    })
  const own = lazy(() => {
    const { layout } = examined()
    return layout && { ...layout, key, site: locationOf(description) }
  })
  const isMapped = () => mappedFolders(compileFacts.invocation).length > 0
  /** Other machines have their sources elsewhere, and a project root that moves as a whole needs no manifest. */
  const isShared = ({ directories }: Layout) =>
    isMapped() ||
    (directories.join() !== description.root &&
      directories.some((each) => isBelow(description.tree.files[0]?.path ?? '', each)))
  /** Which of the keys a new manifest gets. */
  let free = 0

  return {
    advice: (found: FoundElsewhere) => sharingAdvice(compileFacts, description.root, found, examined().obstacles),

    async *lookups({ recent, find, expectsMiss }: Manifests): AsyncIterable<Lookup> {
      const layout = own()
      if (layout === undefined) return
      const found = new Set<ActionKey>()
      const lookupOf = (earlier: Shaped<typeof isLayoutManifest>): Lookup => {
        const there = formAt(earlier.site, earlier.outputs)
        const fromStored = (stored: CompileResult) => {
          found.add(earlier.key)
          const result = there.fromStored(stored)
          return result && inLayout(result, earlier, layout, compileFacts)
        }
        return { ...there, key: earlier.key, fromStored }
      }
      const last = decodeManifest(recent?.find(layout.digest))
      if (last !== undefined && last.key !== key) yield { ...lookupOf(last), isLocal: true }
      if (!isShared(layout)) return
      // Prefix maps show that the user expects to share. Without them, a build that keeps missing asks for one in sixteen.
      const isLocal = expectsMiss && !isMapped() && !layout.digest.startsWith('0')
      for (let index = 0; index < MANIFESTS_MAX; index += 1) {
        free = index
        const earlier = decodeManifest(await find({ ...manifestAt(layout, index), isLocal }))
        if (earlier === undefined || earlier.key === key) return
        if (!found.has(earlier.key)) yield lookupOf(earlier)
        if (found.has(earlier.key)) break // If that result cannot move, neither could this compile's.
      }
      free = MANIFESTS_MAX
    },

    onRun(recent: RecentManifests): void {
      const layout = own()
      if (layout !== undefined) recent.remember(layout)
    },

    manifest({ isPrivate }: CompileResult): Manifest | undefined {
      const layout = isPrivate || free === MANIFESTS_MAX ? undefined : own()
      return layout && isShared(layout) ? { ...manifestAt(layout, free), bytes: encode(layout) } : undefined
    },
  }
}

function manifestAt({ digest }: Layout, index: number): Omit<Manifest, 'bytes'> {
  return { key: sha256(`hybridgrid layout 1 ${digest} ${index}`) as ActionKey, name: 'layout' }
}

function decodeManifest(bytes: Uint8Array | undefined) {
  return bytes && bytes.length <= MANIFEST_MAX_BYTES ? decodeAs(isLayoutManifest, bytes) : undefined
}
