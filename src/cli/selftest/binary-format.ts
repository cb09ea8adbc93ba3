import { ElfReader, isElf } from '../../toolchain/formats/elf.ts'

/** The system and processor that a program is for, by the names that Node.js uses. */
export interface BinaryPlatform {
  readonly format: 'ELF' | 'Mach-O' | 'PE'
  /** Undefined for a processor that is not listed here. */
  readonly arch: string | undefined
}

/** `e_machine`, `cputype` and `Machine`. */
const MACHINES: Readonly<Record<BinaryPlatform['format'], Readonly<Record<number, string>>>> = {
  ELF: { 3: 'ia32', 21: 'ppc64', 22: 's390x', 40: 'arm', 62: 'x64', 183: 'arm64', 243: 'riscv64', 258: 'loong64' },
  'Mach-O': { 16777223: 'x64', 16777228: 'arm64' },
  PE: { 332: 'ia32', 34404: 'x64', 43620: 'arm64' },
}

const HEADER_BYTES = 64
const MACH_O_64_MAGIC = 0xfeedfacf
const PE_OFFSET_AT = 0x3c

/** Reads the header of a program; undefined if it has none of the three formats. */
export function binaryPlatform(bytes: Buffer): BinaryPlatform | undefined {
  if (bytes.length < HEADER_BYTES) return undefined
  const found = (format: BinaryPlatform['format'], machine: number) => ({ format, arch: MACHINES[format][machine] })
  if (isElf(bytes)) return found('ELF', new ElfReader(bytes).number(18, 2))
  if (bytes.readUInt32LE(0) === MACH_O_64_MAGIC) return found('Mach-O', bytes.readUInt32LE(4))
  const pe = bytes.readUInt32LE(PE_OFFSET_AT)
  const isPe = bytes.toString('latin1', 0, 2) === 'MZ' && bytes.toString('latin1', pe, pe + 4) === 'PE\0\0'
  return isPe && pe + 6 <= bytes.length ? found('PE', bytes.readUInt16LE(pe + 4)) : undefined
}

/** Whether a program is for such a machine. */
export function fitsPlatform(
  binary: BinaryPlatform,
  { os, arch }: { readonly os: string; readonly arch: string },
): boolean {
  const format = os === 'win32' ? 'PE' : os === 'darwin' ? 'Mach-O' : 'ELF'
  const isListed = Object.values(MACHINES[format]).includes(arch)
  return binary.format === format && binary.arch === (isListed ? arch : undefined)
}
