import { encode } from 'cborg'
import { list } from '../../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import {
  type Accused,
  isNotice,
  isSignedNotice,
  type KeyRule,
  NOTICE_ACCUSED_MAX,
  NOTICE_RULES_MAX,
  NOTICES_MAX,
  NOTICES_PER_AUTHOR_MAX,
  type Notice,
  type NoticeVersion,
  type SignedNotice,
} from '../../protocols/notices.ts'
import type { ResultRules } from '../result-rules.ts'
import type { Signatures } from './signatures.ts'

export interface NoticeBoardComponents extends SavedStateComponents {
  readonly self: string
  readonly signatures: Signatures
  readonly rules: Pick<ResultRules, 'advance' | 'observe' | 'adopt'>
  /** Whether this node takes no notices from an author. */
  readonly ignores: (author: string) => boolean
}

/** What another node says about a producer. */
export interface PostedAccusation extends Accused {
  readonly by: string
}

export interface PostedNotice {
  readonly notice: Notice
  readonly signed: SignedNotice
}

const ACCUSATIONS_PAGE = 0

/** The notices that this node has written or heard, which it keeps for nodes that are off. */
export class NoticeBoard {
  readonly #components: NoticeBoardComponents
  readonly #saved: SavedState
  readonly #posted = new Map<string, PostedNotice>()
  readonly #listeners = new Set<() => void>()
  /** This node's page of replaced results that still has room. */
  #open: { readonly page: number; readonly rules: KeyRule[] } | undefined
  /** Own pages that have changed since they were last signed. */
  readonly #drafts = new Map<number, Pick<Notice, 'accused' | 'rules'>>()

  constructor(components: NoticeBoardComponents) {
    this.#components = components
    for (const signed of decodeAs(list(isSignedNotice, NOTICES_MAX), components.file.read()) ?? []) {
      const notice = decodeAs(isNotice, signed.body)
      if (notice !== undefined) this.#posted.set(nameOf(notice), { notice, signed })
    }
    this.#saved = new SavedState(components, () => encode(this.all().map(({ signed }) => signed)))
  }

  all(): readonly PostedNotice[] {
    return [...this.#posted.values()]
  }

  /** What other nodes say about producers. It is hearsay. */
  accusations(): readonly PostedAccusation[] {
    const { self, ignores } = this.#components
    return this.all()
      .filter(({ notice }) => notice.author !== self && !ignores(notice.author))
      .flatMap(({ notice }) => notice.accused.map((accused) => ({ ...accused, by: notice.author })))
  }

  /** Drafts the list of all producers that this node accuses, the latest last. */
  accuse(accused: readonly Accused[]): void {
    this.#drafts.set(ACCUSATIONS_PAGE, { accused: accused.slice(-NOTICE_ACCUSED_MAX), rules: [] })
  }

  /** Drafts the news that a result has been replaced. */
  replace(rule: KeyRule): void {
    if (this.#open === undefined || this.#open.rules.length >= NOTICE_RULES_MAX) {
      this.#open = { page: rule[2], rules: [] }
    }
    this.#open.rules.push(rule)
    this.#drafts.set(this.#open.page, { accused: [], rules: this.#open.rules })
  }

  /** Signs and posts the drafts. */
  async publish(): Promise<void> {
    const { self, rules, signatures } = this.#components
    for (const [page, draft] of [...this.#drafts]) {
      this.#drafts.delete(page)
      const notice = { author: self, page, at: rules.advance(), accused: draft.accused, rules: [...draft.rules] }
      const body = encode(notice)
      this.#post({ notice, signed: { body, signature: await signatures.sign(statementOf(body)) } })
    }
  }

  /** Whether a notice would be news. */
  wants(version: NoticeVersion): boolean {
    const known = this.#posted.get(nameOf(version))
    return !this.#components.ignores(version.author) && version.at > (known?.notice.at ?? 0)
  }

  /** Verifies and follows a notice from a peer. Resolves to whether it is news that this node keeps. */
  async receive({ body, signature }: SignedNotice): Promise<boolean> {
    const { rules, signatures } = this.#components
    const notice = decodeAs(isNotice, body)
    if (notice === undefined || !(await signatures.verify(notice.author, statementOf(body), signature))) return false
    if (!this.wants(notice)) return false
    rules.observe(notice.at)
    for (const rule of notice.rules) rules.adopt(rule)
    const isKept = this.#post({ notice, signed: { body, signature } })
    for (const listener of this.#listeners) listener()
    return isKept
  }

  /** Calls `listener` after each new notice from another node. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener)
  }

  /** Resolves when all notices, drafts included, are on disk. */
  async flush(): Promise<void> {
    await this.publish()
    await this.#saved.flush()
  }

  /** Returns whether the notice is kept. When there are too many, old replacements go first, and own notices last. */
  #post(posted: PostedNotice): boolean {
    const { author } = posted.notice
    const name = nameOf(posted.notice)
    if (posted.notice.at <= (this.#posted.get(name)?.notice.at ?? 0)) return false
    this.#posted.set(name, posted)
    this.#saved.changed()
    const all = this.all().map(({ notice }) => notice)
    const ofAuthor = all.filter((notice) => notice.author === author)
    const crowded = ofAuthor.length > NOTICES_PER_AUTHOR_MAX ? ofAuthor : all.length > NOTICES_MAX ? all : []
    const worth = (notice: Notice) =>
      Number(notice.page === ACCUSATIONS_PAGE) * (notice.author === this.#components.self ? 2 : 1)
    const [least] = crowded.sort((a, b) => worth(a) - worth(b) || a.at - b.at)
    if (least !== undefined) this.#posted.delete(nameOf(least))
    return this.#posted.has(name)
  }
}

function nameOf({ author, page }: NoticeVersion): string {
  return `${page} ${author}`
}

/** The signed bytes: a domain separation prefix and the encoded notice. */
function statementOf(body: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from('hybridgrid notice 1\0'), body])
}
