import { INCLUDE_FILE_REQUESTS_MAX } from '../../../base/limits/limits.ts'
import type {
  ComputedRequest,
  DirectiveScan,
  IncludePurpose,
  IncludeRequest,
  OpaqueReason,
  SearchStart,
  WatchedMacro,
} from './directive-scan.ts'
import { decodeName, ownString } from './header-name.ts'

/** Collects the results of scanning one file, without duplicates. Its public fields become those of the scan. */
export class ScanFindings {
  readonly #requests = new Map<string, IncludeRequest>()
  readonly #computed = new Map<string, ComputedRequest>()
  readonly #watchedMacros = new Map<string, WatchedMacro>()
  opaque: OpaqueReason | undefined
  usesDate = false
  usesTime = false
  usesTimestamp = false
  usesModules = false
  namesFiles = false
  namesFunctions = false
  asserts = false
  namesOwnFunction = false
  mayPasteBuiltin = false
  hasUnicodeSpace = false
  computesLinePath = false
  marksSystem = false

  /** Records a request. `latin1` is the name as written in the source, one character per byte. */
  request(start: SearchStart, purpose: IncludePurpose, latin1: string): void {
    const name = decodeName(latin1)
    if (name === undefined) this.opaque ??= 'unspeakable-name'
    else if (this.#requests.size + this.#computed.size >= INCLUDE_FILE_REQUESTS_MAX) this.opaque ??= 'excessive'
    else if (name !== '') this.#requests.set(`${start} ${purpose} ${name}`, { start, purpose, name })
  }

  compute(request: ComputedRequest): void {
    if (this.#requests.size + this.#computed.size >= INCLUDE_FILE_REQUESTS_MAX) {
      this.opaque ??= 'excessive'
      return
    }
    const macro = ownString(request.macro)
    this.#computed.set(`${request.directive} ${request.purpose} ${request.form} ${macro}`, { ...request, macro })
  }

  watch({ macro, tells }: WatchedMacro): void {
    if (this.#watchedMacros.size < WATCHED_MACROS_MAX)
      this.#watchedMacros.set(`${tells} ${macro}`, { macro: ownString(macro), tells })
    else if (tells === 'hidesInclusion') this.opaque ??= 'assembler-include'
    else this[tells] = true
  }

  /** Whether a finding may keep a compile out of the cache. */
  get hasObstacles(): boolean {
    const usesClock = this.usesDate || this.usesTime || this.usesTimestamp || this.#watchedMacros.size > 0
    return usesClock || this.usesModules || this.hasUnicodeSpace || this.opaque !== undefined || this.#computed.size > 0
  }

  forgetObstacles(): void {
    this.#computed.clear()
    this.#watchedMacros.clear()
    this.opaque = undefined
    this.usesDate = false
    this.usesTime = false
    this.usesTimestamp = false
    this.usesModules = false
    this.hasUnicodeSpace = false
  }

  done(): DirectiveScan {
    const watchedMacros = [...this.#watchedMacros.values()].filter(
      ({ tells }) => tells === 'hidesInclusion' || !this[tells],
    )
    return { ...this, requests: [...this.#requests.values()], computed: [...this.#computed.values()], watchedMacros }
  }
}

/** Limit on watched macros recorded per file. Headers that define any usually have two or three. */
export const WATCHED_MACROS_MAX = 16
