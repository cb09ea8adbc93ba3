import { type ElfSection, elfSections } from '../../../toolchain/formats/elf.ts'

/** Whether `name` occurs in an object outside its debug sections. In a non-ELF file, every occurrence counts. */
export function namesOutsideDebugInfo(object: Buffer, name: string): boolean {
  let sections: readonly ElfSection[] | undefined
  for (let at = object.indexOf(name); at !== -1; at = object.indexOf(name, at + 1)) {
    sections ??= (elfSections(object) ?? []).filter((section) => section.name.startsWith('.debug_'))
    const offset = object.byteOffset + at
    if (!sections.some(({ bytes }) => offset >= bytes.byteOffset && offset < bytes.byteOffset + bytes.length))
      return true
  }
  return false
}
