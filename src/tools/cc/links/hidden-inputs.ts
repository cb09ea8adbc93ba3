import { lazy } from '../../../base/collections/memoize.ts'
import { type ElfSection, elfSections } from '../../../toolchain/formats/elf.ts'
import { mayReadFiles } from '../lto/lto-object.ts'
import { assemblerObjection } from '../option-allowlist/assembler.ts'
import { isBitcode } from './link-part.ts'

/**
 * Whether an object may make the link read or write files that its command line does not name. LTO assembles `asm`
 * statements during the link, including their `.incbin` and `.include`, and lld obeys `#pragma comment(lib)`.
 */
export function hasHiddenInputs(object: Buffer): boolean {
  if (isBitcode(object)) return hasHiddenInputsInBitcode(object)
  if (isApplesObject(object)) return object.includes('BC\xc0\xde', 'latin1') && hasHiddenInputsInBitcode(object)
  return elfSections(object)?.some(hidesInputs) ?? true
}

/** Mach-O, a universal file, or bitcode in the wrapper that Apple's targets use. The last two may contain bitcode. */
export function isApplesObject(bytes: Buffer): boolean {
  return /^(?:c[ef]faedfe|cafebab[ef]|dec0170b)$/.test(bytes.toString('hex', 0, 4))
}

function hidesInputs(section: ElfSection): boolean {
  const { name, bytes } = section
  if (name === '.deplibs' || name.startsWith('.gnu.offload_lto_')) return true
  if (name === '.llvm.lto' || name === '.llvmbc') return hasHiddenInputsInBitcode(bytes)
  return name === '.gnu.lto_.opts' ? hasUnknownOptions(bytes.toString('latin1')) : mayReadFiles(section)
}

/** gcc repeats an object's assembler and target options during the link. Each is in single quotes. */
function hasUnknownOptions(options: string): boolean {
  const forAssembler = [...options.matchAll(/'-Xassembler' '([^']*)'/g)].map(([, arg = '']) => arg)
  return options.includes("=native'") || assemblerObjection(forAssembler) !== undefined
}

const DIRECTIVES = ['.incbin', '.include'].map((directive) => [...directive].flatMap(asOperand))
const LIBRARIES = [...'dependent-libraries'].flatMap((character) => bitsOf(character.charCodeAt(0), 8))

const hasHiddenInputsInBitcode = bitSearch([...DIRECTIVES, LIBRARIES])
/** Whether the assembly in LLVM bitcode may read other files. */
export const mayAssembleFiles = bitSearch(DIRECTIVES)

function bitSearch(sequences: readonly (readonly Bit[])[]): (bitcode: Buffer) => boolean {
  const pattern = lazy(() => new RegExp(sequences.flatMap(atEveryBit).join('|')))
  return (bitcode) => pattern().test(bitcode.toString('latin1'))
}

/** Undefined matches both values. */
type Bit = number | undefined

function bitsOf(value: number, count: number): readonly Bit[] {
  return Array.from({ length: count }, (_, at) => (value >> at) & 1)
}

/** LLVM writes assembly in unabbreviated records, each character as a VBR6 of two chunks. Letters match either case. */
function asOperand(character: string): readonly Bit[] {
  const code = character.charCodeAt(0)
  const [caseBit, ...high] = bitsOf(code >> 5, 6)
  return [...bitsOf(code, 5), 1, /[a-z]/.test(character) ? undefined : caseBit, ...high]
}

/** Patterns for the bytes that hold these bits, one for each position in a byte at which they can begin. */
function atEveryBit(bits: readonly Bit[]): readonly string[] {
  const values = Array.from({ length: 256 }, (_, value) => value)
  return values.slice(0, 8).map((shift) => {
    const shifted = [...Array.from({ length: shift }, () => undefined), ...bits]
    let pattern = ''
    for (let at = 0; at < shifted.length; at += 8) {
      const wanted = shifted.slice(at, at + 8)
      const matching = values.filter((value) =>
        wanted.every((bit, n) => bit === undefined || bit === ((value >> n) & 1)),
      )
      pattern += `[${matching.map((value) => `\\x${value.toString(16).padStart(2, '0')}`).join('')}]`
    }
    return pattern
  })
}
