import { hash } from 'node:crypto'
import type { TreeFile } from '../../../action/input-tree.ts'
import { BUILD_FILES_MAX } from '../../../action/tree-files.ts'
import { memoize } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { isSha256, type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { added, bytesUpTo, fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import { baseName } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { decompressedSections } from '../../../toolchain/formats/elf.ts'
import { debugSections } from '../../../toolchain/formats/object-formats.ts'
import { movedBytes, movedOutputs } from '../../shared/path-map.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { prefixMaps } from '../keys/movable.ts'
import { movedCompile } from '../keys/moved-compile.ts'
import { withTarget } from '../keys/moved-dependencies.ts'
import { locationOf, relocatedForm, rootMove } from '../keys/project-location.ts'
import { isColourOption, type KeyRules, plainTarget } from './key-rules.ts'
import type { Sources } from './source-digest.ts'

/** Room for the records of ten thousand files. */
export const SECOND_MANIFEST_MAX_BYTES = 512 * 1024

/** Leads from a second key to a result, and tells what that result depends on beyond the key. */
export const isSecondManifest = fields({
  key: (value: unknown): value is ActionKey => isSha256(value),
  site: added(fields({ root: text, cwd: text, freeName: added(text) })),
  /** The object, and the dependency file if there is one. */
  outputs: list(text, 2),
  /** Set if the compile printed something: a digest of what its messages may quote. */
  quoted: added(text),
  /** A record for each file, with its MD5, if the debug information may have those. */
  checksums: added(bytesUpTo(SECOND_MANIFEST_MAX_BYTES)),
  /** A record for each file, with a digest of its line numbers, if the key leaves those out. */
  positions: added(bytesUpTo(SECOND_MANIFEST_MAX_BYTES)),
})
export type SecondManifest = Shaped<typeof isSecondManifest>

/** A compile, with what one of its second keys has found out. */
export interface KeyedCompile {
  readonly key: ActionKey
  readonly description: ActionDescription
  readonly invocation: CompileInvocation
  readonly rules: KeyRules
  readonly sources: Sources
  readonly rename: (path: string) => string
  /** Whether the compiler calls a file by the name of its latest lookup. */
  readonly renamesFiles: boolean
  /** The rest is set for a key from preprocessed text. */
  readonly positions?: ReadonlyMap<string, Sha256Hex> | undefined
  readonly macros?: Sha256Hex
  readonly dependencies?: Uint8Array | undefined
}

/** Undefined if a file has changed meanwhile. */
export function manifestOf(compile: KeyedCompile, result: CompileResult): SecondManifest | undefined {
  const { key, description, positions } = compile
  const checksums = mayHaveChecksums(compile) ? checksumsOf(compile) : new Map<string, string>()
  const [site, quoted] = [locationOf(description), quotedDigest(compile, result)]
  if (checksums === undefined) return undefined
  return {
    key,
    outputs: description.outputs ?? [],
    ...(site && { site }),
    ...(quoted && { quoted }),
    ...(checksums.size > 0 && { checksums: encodeRecords(checksums) }),
    ...(positions && { positions: encodeRecords(recordsOf(positions)) }),
  }
}

/** What the compiler would give for a compile, made from the result that a manifest leads to. Undefined if that is uncertain. */
export function adaptedResult(
  compile: KeyedCompile,
  earlier: SecondManifest,
  stored: CompileResult,
): CompileResult | undefined {
  const found = relocatedForm(earlier.site, earlier.outputs).fromStored(stored)
  if (found === undefined || quotedDigest(compile, found) !== earlier.quoted) return undefined
  const { description, invocation, dependencies } = compile
  const [object = '', ruleFile] = description.outputs ?? []
  const [oldObject = '', oldRuleFile = ''] = earlier.outputs
  const keepsRule = ruleFile !== undefined && dependencies === undefined
  const outputs = new Map([...found.outputs].filter(([name]) => name === oldObject || keepsRule))
  const renamed = movedOutputs({ ...found, outputs }, (name) => (name === oldRuleFile ? (ruleFile ?? '') : object))
  const [from, location] = [earlier.site?.root, locationOf(description)]
  if ((from === undefined) !== (location === undefined)) return undefined
  const isMoved = from !== undefined && location !== undefined && from !== location.root
  const moved = isMoved ? movedCompile(renamed, [object], rootMove(from, location)) : renamed
  const content = moved?.outputs.get(object)
  if (moved === undefined || content === undefined) return undefined

  const bytes = () => asBuffer(bytesOf(content))
  if (earlier.positions !== undefined && !hasSamePositions(compile, earlier.positions, bytes)) return undefined
  const changed = new Map<string, Uint8Array>()
  const patched = earlier.checksums === undefined ? 'same' : withChecksums(compile, earlier.checksums, bytes)
  if (patched === undefined) return undefined
  if (patched !== 'same') changed.set(object, patched)
  const result = movedOutputs(moved, (name) => name, changed)
  if (ruleFile === undefined) return result
  const rule = dependencies ?? retargeted(bytesOf(moved.outputs.get(ruleFile)), invocation)
  if (rule === undefined) return undefined
  const complete = { ...result, outputs: new Map([...result.outputs, [ruleFile, rule]]) }
  return movedOutputs(complete, (name) => name, new Map([[ruleFile, rule]]))
}

function retargeted(rule: Uint8Array | undefined, invocation: CompileInvocation): Uint8Array | undefined {
  const target = plainTarget(invocation)
  return rule && target !== undefined ? movedBytes(rule, (text) => withTarget(text, target, invocation.family)) : rule
}

/** The compiler's own text, whose lines depend on every macro. */
const NAMES_NO_FILE = /<(?:built-in|command.line|scratch space)>/

/** Messages quote the files that they name, and suggest macros. Undefined if there are none. */
function quotedDigest(compile: KeyedCompile, { stdout, stderr, diagnostics }: CompileResult): string | undefined {
  const { description, invocation, sources, rename, macros } = compile
  const messages = Buffer.concat([stdout, stderr, ...(diagnostics?.values() ?? [])])
    .toString('latin1')
    .toLowerCase()
  if (messages === '') return undefined
  const isNamed = ({ path }: { readonly path: string }) => messages.includes(searchableName(path).toLowerCase())
  const quotesAll = NAMES_NO_FILE.test(messages)
  // A file may be named by a symlink to it.
  const files = quotesAll || description.tree.links.some(isNamed) ? sources.files : sources.files.filter(isNamed)
  const args = invocation.args.filter((arg) => quotesAll || isColourOption(invocation.family, arg))
  return sha256([macros, ...args, ...files.map(({ path, digest }) => digest + rename(path)).sort()].join('\0'))
}

/** What a message or an object surely contains if it names a file. Empty if compilers may escape the name. */
function searchableName(path: string): string {
  const name = baseName(path)
  return /^[\w.+-]+$/.test(name) ? name : ''
}

/** Lines may move in the files that the object does not name. Without debug information, that is only as in `(lambda at a.h:3:1)`. */
function hasSamePositions(compile: KeyedCompile, encoded: Uint8Array, object: () => Buffer): boolean {
  const { positions = new Map<string, Sha256Hex>() } = compile
  const before = decodeRecords(encoded)
  const moved = [...positions].flatMap(([name, digest]) =>
    before.get(idOf(name)) === digest.slice(0, VALUE_DIGITS) ? [] : name,
  )
  return moved.length === 0 || !mayRecordLines(compile, moved, object())
}

/** Whether an object may have line numbers of any of these files. */
export function mayRecordLines(compile: KeyedCompile, paths: readonly string[], object: Buffer): boolean {
  const { rules, invocation, description } = compile
  const parts = partsOf(object)
  // A prefix map may rename the file itself.
  const mappedNames = prefixMaps(invocation.options).flatMap(({ from }) =>
    from === description.root || from.endsWith('/') ? [] : baseName(from),
  )
  return paths.map(searchableName).some((name) => {
    if (parts === undefined || name === '' || mappedNames.some((start) => name.startsWith(start))) return true
    return parts.some((part) => part.includes(rules.hasDebugInfo ? name : `${name}:`))
  })
}

/** An object, and the contents of its compressed sections. Undefined if those cannot be read. */
function partsOf(object: Buffer): readonly Buffer[] | undefined {
  const hidden = decompressedSections(object)
  return hidden && [object, ...hidden.map(asBuffer)]
}

function mayHaveChecksums({ invocation, rules }: KeyedCompile): boolean {
  return rules.hasDebugInfo && FAMILIES[invocation.family].outputs.recordsChecksums
}

const CHECKSUMS = new WeakMap<TreeFile, string>()

function checksumsOf({ sources, rename }: KeyedCompile): Records | undefined {
  const checksums = new Map<string, string>()
  for (const [index, file] of sources.files.entries()) {
    const bytes = CHECKSUMS.has(file) ? undefined : sources.contents(index)
    if (bytes !== undefined) CHECKSUMS.set(file, hash('md5', bytes))
    const checksum = CHECKSUMS.get(file)
    if (checksum === undefined) return undefined
    checksums.set(idOf(rename(file.path)), checksum)
  }
  return checksums
}

/** The object with the checksums of the files as they are now. Nothing else in it is computed from them. */
function withChecksums(
  compile: KeyedCompile,
  encoded: Uint8Array,
  object: () => Buffer,
): Uint8Array | 'same' | undefined {
  const [before, now] = [decodeRecords(encoded), checksumsOf(compile)]
  if (now === undefined) return undefined
  const changed = [...before].filter(([id, checksum]) => now.get(id) !== checksum)
  if (changed.length === 0) return 'same'
  const original = object()
  if (partsOf(original)?.length !== 1) return undefined
  const patched = Buffer.from(original)
  const sections = debugSections(original).map(({ byteOffset, length }) => [byteOffset - original.byteOffset, length])
  let isPatched = false
  for (const [id, checksum] of changed) {
    const [old, fresh] = [Buffer.from(checksum, 'hex'), now.get(id)]
    for (let at = original.indexOf(old); at !== -1; at = original.indexOf(old, at + 1)) {
      const isShared = [...before].some(([other, same]) => same === checksum && other !== id)
      const isDebugInfo = sections.some(([start = 0, length = 0]) => at >= start && at < start + length)
      if (fresh === undefined || isShared || !isDebugInfo) return undefined
      patched.write(fresh, at, 'hex')
      isPatched = true
    }
  }
  return isPatched ? patched : 'same'
}

/** Values of 16 bytes by a digest of a file's name, both in hexadecimal. */
type Records = ReadonlyMap<string, string>
const [ID_DIGITS, VALUE_DIGITS] = [24, 32]

const idOf = memoize((name: string) => sha256(name).slice(0, ID_DIGITS), BUILD_FILES_MAX)

function recordsOf(byName: ReadonlyMap<string, Sha256Hex>): Records {
  return new Map(Array.from(byName, ([name, digest]) => [idOf(name), digest.slice(0, VALUE_DIGITS)]))
}

function encodeRecords(records: Records): Uint8Array {
  return Buffer.from([...records].flat().join(''), 'hex')
}

function decodeRecords(bytes: Uint8Array): Records {
  const records = asBuffer(bytes)
    .toString('hex')
    .match(new RegExp(`.{${ID_DIGITS + VALUE_DIGITS}}`, 'g'))
  return new Map(records?.map((record) => [record.slice(0, ID_DIGITS), record.slice(ID_DIGITS)]))
}
