import { encode } from 'cborg'
import { Tree } from '../../../action/tree.ts'
import { digestFiles } from '../../../action/tree-files.ts'
import { disposable } from '../../../base/async/disposable.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { absolutePath, isPrecompiledName } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import type { Lookup } from '../../../cache/lookup.ts'
import {
  type ManifestPlaces,
  type Manifests,
  SECOND_KEY,
  type SecondKeyManifest,
  type SecondKeys,
} from '../../../cache/manifests.ts'
import { hasOtherView, isTypedByUser } from '../../../execution/calls/call.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import { belowRoot } from '../../shared/path-map.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { type ActionDescription, actionKey, withoutRoot } from '../keys/action-key.ts'
import { relocatedForm } from '../keys/project-location.ts'
import type { QueriedCompile } from '../plans/concrete-call.ts'
import type { ResultCheck } from '../plans/result-check.ts'
import type { PackedTree } from '../plans/tree-packer.ts'
import { LLVM_KEEPS_FIRST_NAMES } from '../preprocessed/renamed-headers.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import type { PreprocessedCompile, SecondKeyAttempts } from './attempts.ts'
import type { EarlierCompile } from './earlier-compiles.ts'
import { dependencyArguments, keyArguments, keyRules } from './key-rules.ts'
import {
  adaptedResult,
  isSecondManifest,
  type KeyedCompile,
  manifestOf,
  SECOND_MANIFEST_MAX_BYTES,
  type SecondManifest,
} from './manifest.ts'
import { digestWithoutComments } from './source-digest.ts'
import { preprocessForKeys } from './text-keys.ts'

export interface SecondKeysInit extends QueriedCompile {
  readonly tree: PackedTree
  readonly check: ResultCheck
  /** Its first key, and what that was made from. */
  readonly key: ActionKey
  readonly description: ActionDescription
}

/** Undefined if a compile's options or inputs allow none. */
export function secondKeysOf(components: CcComponents, init: SecondKeysInit): SecondKeys | undefined {
  const { invocation, toolchain, tree, key, description } = init
  const { secondKeyAttempts } = components
  const rules = secondKeyAttempts && keyRules(invocation, toolchain.target)
  if (secondKeyAttempts === undefined || rules === undefined || tree.assemblesFiles || description.usesTimestamp)
    return undefined
  const { files, nonHeaders } = Tree.of(description.tree)
  if (nonHeaders.some(({ path }) => isPrecompiledName(path))) return undefined
  const sources = secondKeyAttempts.earlier.keeping({ files, contents: tree.shipment.contents })
  const rename = description.root === undefined ? asItIs : withoutRoot(description.root)
  const renamesFiles =
    FAMILIES[toolchain.family].outputs.renamesFiles && (llvmMajorOf(toolchain) ?? 0) < LLVM_KEEPS_FIRST_NAMES
  const compile = { key, description, invocation, rules, sources, rename, renamesFiles }
  return new CompileSecondKeys(components, secondKeyAttempts, init, compile)
}

const asItIs = (path: string) => path

/** If the result of the first manifest is gone or does not fit, the next compile has a place for its own. */
const SHARED_MANIFESTS_MAX = 2
const NO_FILES = Tree.of({ files: [] })

/** One second key: the keys of its manifests, and what they have to fit. */
interface Candidate {
  readonly places: ManifestPlaces
  readonly compile: KeyedCompile
}

/**
 * The second keys of one compile. One is made from its files without their comments, and others from its preprocessed text.
 * They are tried only for a source that has an earlier result, which an empty manifest marks.
 */
class CompileSecondKeys implements SecondKeys {
  isUrgent = false
  readonly #components: CcComponents
  readonly #attempts: SecondKeyAttempts
  readonly #init: SecondKeysInit
  readonly #compile: KeyedCompile
  readonly #args = lazy(() => keyArguments(this.#init.invocation))
  readonly #marker = lazy(() =>
    placesOf(this.#keyOf('source', { args: this.#args().compiling, date: undefined }, sha256('')), 1),
  )
  readonly #withoutComments = lazy(() => {
    const { rules, sources, rename } = this.#compile
    return rules.ignoresComments ? digestWithoutComments(sources, rename) : undefined
  })
  readonly #tree = lazy(() => ({
    files: [],
    links: this.#compile.description.tree.links,
    folders: foldersForInputs(this.#compile),
  }))
  /** Equal for the compiles in this directory that differ only in their files and outputs. */
  readonly #command = lazy(() => {
    const { cwd, root } = this.#compile.description
    const args = this.#args().withPreprocessing
    return this.#keyOf('command', { args, tree: this.#tree() }, sha256(`${root}\0${cwd}`))
  })
  readonly #ofFiles = lazy(() => this.#candidateOfFiles())
  /** Undefined until the preprocessor has run. */
  #ofText: readonly Candidate[] | undefined
  #ofEarlier: Lookup | undefined

  constructor(components: CcComponents, attempts: SecondKeyAttempts, init: SecondKeysInit, compile: KeyedCompile) {
    this.#components = components
    this.#attempts = attempts
    this.#init = init
    this.#compile = compile
  }

  get isComplete(): boolean {
    const { call } = this.#init
    return this.#ofText !== undefined || !this.#compile.rules.mayUseText || hasOtherView(this.#components, call)
  }

  /** A file whose comments may be read is more than source text. */
  get #isComparable(): boolean {
    return this.#compile.rules.mayUseText && this.#withoutComments() !== undefined
  }

  async *lookups(manifests: Manifests, hasPeers: boolean): AsyncIterable<Lookup> {
    const { call } = this.#init
    const attempts = this.#attempts.of(call.options.build)
    const { sources, keys } = attempts
    const isLocal = !isTypedByUser(call) && !sources.asks()
    const isMarked = !(await manifestsAt(this.#marker(), manifests, isLocal).next()).done
    sources.note(isMarked)
    this.isUrgent = !isMarked && !hasPeers && (isTypedByUser(call) || attempts.firstCompiles-- > 0)
    if (!isMarked) return
    let isMiss = false
    try {
      yield* this.#lookupsOf(this.#ofFiles(), manifests, hasPeers && keys.expectsMiss)
      if (!this.isComplete) yield* this.#preprocessIfPromising(() => !hasPeers || keys.asks())
      if (this.#ofEarlier !== undefined) yield this.#ofEarlier
      for (const candidate of this.#ofText ?? []) yield* this.#lookupsOf(candidate, manifests, false)
      isMiss = true
    } finally {
      keys.note(!isMiss)
    }
  }

  async *#lookupsOf(candidate: Candidate, manifests: Manifests, staysHere: boolean): AsyncIterable<Lookup> {
    for await (const { bytes, isLocal } of manifestsAt(candidate.places, manifests, staysHere)) {
      const earlier = bytes.length <= SECOND_MANIFEST_MAX_BYTES ? decodeAs(isSecondManifest, bytes) : undefined
      if (earlier !== undefined && earlier.key !== this.#compile.key)
        yield { ...lookupOf(candidate.compile, earlier), isLocal }
    }
  }

  async complete(): Promise<void> {
    this.#ofFiles() // While the files are as they were.
    if (!this.isComplete) await this.#preprocess([])
  }

  manifests(result: CompileResult): readonly SecondKeyManifest[] {
    if (this.#isComparable) this.#attempts.earlier.remember(this.#command(), this.#compile)
    const candidates = [this.#ofFiles(), ...(this.#ofText ?? [])]
    const manifests = candidates.flatMap(({ places, compile }) => {
      const manifest = manifestOf(compile, result)
      const bytes = manifest && encode(manifest)
      return bytes && bytes.length <= SECOND_MANIFEST_MAX_BYTES ? { ...places, name: SECOND_KEY, bytes } : []
    })
    return [...manifests, { ...this.#marker(), name: SECOND_KEY, bytes: encode({}), isConstant: true }]
  }

  #candidateOfFiles(): Candidate {
    const { invocation, sources, rename } = this.#compile
    const blanked = this.#withoutComments()
    const digest = sha256(`${blanked !== undefined} ${blanked ?? digestFiles(sources.files, false, rename)}`)
    const args = [...this.#args().withPreprocessing, ...dependencyArguments(invocation)]
    return { places: placesOf(this.#keyOf('files', { args, tree: this.#tree() }, digest)), compile: this.#compile }
  }

  async *#preprocessIfPromising(isWorthIt: () => boolean): AsyncIterable<Lookup> {
    const { launcher, guess } = this.#init.call
    const closed = launcher?.closed ?? guess?.cancelled
    if (closed === undefined) return
    const { key, sources } = this.#compile
    const known = this.#isComparable ? this.#attempts.earlier.of(this.#command(), sources) : []
    const earlier = known.filter((each) => each.key !== key)
    const mustMiss = () => this.#attempts.effects.differsFromAll(this.#compile, earlier)
    if (yield* mustMiss()) return
    const turn = await slotFor(launcher ?? { closed }, this.#attempts.turns)
    using _turn = disposable(() => turn.release())
    // The calls before it may have shown more.
    if (!(yield* mustMiss()) && isWorthIt()) await this.#preprocess(earlier)
  }

  async #preprocess(earlier: readonly EarlierCompile[]): Promise<void> {
    const { texts } = this.#attempts
    const { call, check, key, invocation } = this.#init
    const name = sha256([key, call.hello.cwd, ...invocation.args].join('\0'))
    const text = texts.get(name) ?? (await preprocessForKeys(this.#components, call, this.#compile, check, earlier))
    if (text !== undefined) texts.set(name, text)
    this.#ofText = text === undefined ? [] : this.#candidatesOf(text)
    if (text?.earlier === undefined) return
    const { macros, dependencies, positions, earlier: manifest } = text
    this.#ofEarlier = { ...lookupOf({ ...this.#compile, macros, dependencies, positions }, manifest), isLocal: true }
  }

  #candidatesOf({ exact, movable, positions, macros, dependencies }: PreprocessedCompile): readonly Candidate[] {
    const changes = { args: this.#args().compiling, tree: { ...this.#tree(), folders: [] } }
    const candidate = (kind: string, digest: Sha256Hex | undefined, more?: Pick<KeyedCompile, 'positions'>) => {
      const compile = { ...this.#compile, macros, dependencies, ...more }
      return digest ? [{ places: placesOf(this.#keyOf(kind, changes, digest)), compile }] : []
    }
    return [...candidate('text', exact), ...candidate('movable text', movable, { positions })]
  }

  #keyOf(kind: string, changes: Partial<ActionDescription>, contents: Sha256Hex): ActionKey {
    const { description } = this.#compile
    const facts = [`${ENCODING} ${kind}`, ...(description.facts ?? [])]
    return actionKey({ ...description, tree: NO_FILES, outputs: [], facts, ...changes }, contents)
  }
}

function lookupOf(compile: KeyedCompile, earlier: SecondManifest): Lookup {
  return {
    ...relocatedForm(earlier.site, earlier.outputs),
    key: earlier.key,
    // A large object may have been evicted since it was found.
    fromStored: (stored) => ifThere(() => adaptedResult(compile, earlier, stored)),
  }
}

/** Change this whenever a second key covers something else. */
const ENCODING = 'second key 3'

function placesOf(key: ActionKey, shared = SHARED_MANIFESTS_MAX): ManifestPlaces {
  const at = (place: string | number) => sha256(`${key} ${place}`) as ActionKey
  return { sharedKeys: Array.from({ length: shared }, (_, place) => at(place)), localKey: at('local') }
}

/** The manifests of a second key, the one that only this machine has first. With `isLocal`, no other machine is asked. */
async function* manifestsAt({ sharedKeys, localKey }: ManifestPlaces, { find }: Manifests, isLocal: boolean) {
  const own = await find({ key: localKey, name: SECOND_KEY, isLocal: true })
  if (own !== undefined) yield { bytes: own, isLocal: true }
  for (const key of sharedKeys) {
    const bytes = await find({ key, name: SECOND_KEY, isLocal })
    if (bytes === undefined) return
    yield { bytes, isLocal }
  }
}

/** Leaves out the directories that only the outputs need. */
function foldersForInputs({ description: { cwd, tree, outputs = [] }, invocation }: KeyedCompile): readonly string[] {
  const inputs = [cwd, ...invocation.options.flatMap(({ path }) => (path === undefined ? [] : absolutePath(cwd, path)))]
  const written = outputs.map((path) => absolutePath(cwd, path))
  const holdsAny = (folder: string, paths: readonly string[]) =>
    paths.some((path) => belowRoot(path, folder) !== undefined)
  return tree.folders.filter((folder) => !holdsAny(folder, written) || holdsAny(folder, inputs))
}
