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
import { type FileMacroCheckInit, fileMacroCheck, type Preprocess } from './file-macro-check.ts'
import { inLayout, type Layout, layoutOf } from './layout.ts'
import { type DirectoryFacts, mappedFolders } from './movable.ts'
import { compilePaths, examineDirectories, isFileNaming, type SharingObstacle } from './movable-directories.ts'
import { locationOf, relocatedForm } from './project-location.ts'
import { isTemporary } from './temporary-directories.ts'

const texts = list(text, MANIFEST_MAX_BYTES)

/** Leads from a layout's digest to a result, which thus keeps the one key that workers and the result rules know it by. */
const isLayoutManifest = fields({
  digest: text,
  key: (value: unknown): value is ActionKey => isSha256(value),
  site: added(fields({ root: text, cwd: text, freeName: added(text) })),
  directories: texts,
  outputs: texts,
  checksums: added(texts),
})
type LayoutManifest = Shaped<typeof isLayoutManifest>

/** Replicas keep the first manifest of a key. If its result is gone, the next compile uses the next of this many keys. */
const MANIFESTS_MAX = 4

/** Finds the result of a compile that differed only in its directories, on this machine and then wherever results are shared. */
export function layoutLookups(
  { key, description }: { readonly key: ActionKey; readonly description: ActionDescription },
  compileFacts: DirectoryFacts,
  preprocess?: Preprocess,
) {
  const { invocation, sharesDebugInfo } = compileFacts
  const examined = () =>
    Tree.of(description.tree).layout(`${key} ${sharesDebugInfo}`, () => examineLayouts(description, compileFacts))
  const own = lazy(() =>
    examined().layouts.map((each) => ({
      ...each,
      layout: { ...each.layout, key, site: locationOf(description) },
      check: fileMacroCheck({ ...each, family: invocation.family, preprocess }),
    })),
  )
  type OwnLayout = ReturnType<typeof own>[number]
  const isMapped = () => mappedFolders(invocation).length > 0
  /** Other machines have their sources elsewhere, and a project root that moves as a whole needs no manifest. */
  const isShared = ({ layout: { directories }, suspects }: OwnLayout) =>
    // Elsewhere, a mention of `__FILE__` is too often a use to be worth the requests.
    (suspects.length === 0 || sharesDebugInfo || suspects.some(isTemporary)) &&
    (isMapped() ||
      (directories.join() !== description.root &&
        directories.some((each) => isBelow(description.tree.files[0]?.path ?? '', each))))
  /** Which of the keys a new manifest gets. */
  let free = 0

  return {
    advice(found: FoundElsewhere) {
      const { obstacles, relaxed } = examined()
      const isWaived = ({ cause, directory = '' }: SharingObstacle) =>
        relaxed.includes(directory) && (cause === 'debug-info' || (found === 'nothing' && isTemporary(directory)))
      const binding = obstacles.filter((each) => !isWaived(each))
      return sharingAdvice(compileFacts, description.root, found, binding)
    },

    async *lookups({ recent, find, expectsMiss }: Manifests): AsyncIterable<Lookup> {
      const found = new Set<ActionKey>()
      async function* lookupsOf({ layout, check }: OwnLayout, earlier: LayoutManifest, where?: { isLocal: true }) {
        const there = relocatedForm(earlier.site, earlier.outputs)
        let isWithheld = false
        const fromStored = (stored: CompileResult) => {
          found.add(earlier.key)
          const result = there.fromStored(stored)
          const moved = result && inLayout(result, earlier, layout, compileFacts)
          isWithheld = moved !== undefined && !check.allows(earlier, recent)
          return isWithheld ? undefined : moved
        }
        const lookup = { ...there, ...where, key: earlier.key, fromStored }
        yield lookup
        // The preprocessor runs only for a result that has passed all other checks.
        if (!isWithheld) return
        await check.run(recent)
        if (check.allows(earlier, recent)) yield lookup
      }
      for (const each of own()) {
        const last = decodeManifest(recent?.get(each.layout.digest))
        if (last !== undefined && last.key !== key && !found.has(last.key))
          yield* lookupsOf(each, last, { isLocal: true })
      }
      const shared = own().findLast(isShared)
      if (shared === undefined) return
      // Prefix maps show that the user expects to share. Without them, a build that keeps missing asks for one in sixteen.
      const isLocal = expectsMiss && !isMapped() && !shared.layout.digest.startsWith('0')
      for (let index = 0; index < MANIFESTS_MAX; index += 1) {
        free = index
        const earlier = decodeManifest(await find({ ...manifestAt(shared.layout, index), isLocal }))
        if (earlier === undefined || earlier.key === key) return
        if (!found.has(earlier.key)) yield* lookupsOf(shared, earlier)
        if (found.has(earlier.key)) break // If that result cannot move, neither could this compile's.
      }
      free = MANIFESTS_MAX
    },

    onRun(recent: RecentManifests): void {
      for (const { layout, suspects, check } of own()) {
        recent.remember(layout)
        // Beside the compile, so that the next build's hit waits for no preprocessor.
        if (suspects.some(isTemporary)) void check.run(recent)
      }
    },

    manifest({ isPrivate }: CompileResult): Manifest | undefined {
      const layout = isPrivate || free === MANIFESTS_MAX ? undefined : own().findLast(isShared)?.layout
      return layout && { ...manifestAt(layout, free), bytes: encode(layout) }
    },
  }
}

/**
 * The layout of the directories that surely may move, and then the relaxed one, if that has more. Both are needed, because a
 * digest leads to one result, which under the relaxed one may turn out to be bound to another checkout.
 */
function examineLayouts(description: ActionDescription, compileFacts: DirectoryFacts) {
  const paths = compilePaths(compileFacts)
  const { movable, relaxed, obstacles } = examineDirectories(compileFacts, paths)
  const suspects = relaxed.filter((directory) =>
    obstacles.some((each) => each.directory === directory && isFileNaming(each)),
  )
  const facts = [...(description.facts ?? []), `relaxed ${suspects.map((directory) => relaxed.indexOf(directory))}`]
  const strict = layoutOf(description, compileFacts, paths, movable)
  const wider = relaxed.length > movable.length && layoutOf({ ...description, facts }, compileFacts, paths, relaxed)
  const layouts: readonly Pick<FileMacroCheckInit, 'layout' | 'suspects'>[] = [
    ...(strict ? [{ layout: strict, suspects: [] }] : []),
    ...(wider ? [{ layout: wider, suspects }] : []),
  ]
  return { layouts, relaxed, obstacles }
}

function manifestAt({ digest }: Layout, index: number): Omit<Manifest, 'bytes'> {
  return { key: sha256(`hybridgrid layout 1 ${digest} ${index}`) as ActionKey, name: 'layout' }
}

function decodeManifest(bytes: Uint8Array | undefined) {
  return bytes && bytes.length <= MANIFEST_MAX_BYTES ? decodeAs(isLayoutManifest, bytes) : undefined
}
