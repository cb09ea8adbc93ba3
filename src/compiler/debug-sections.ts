import { type ElfSection, elfSections } from './elf-sections.ts'

/** Whether `name` occurs in an object outside its debug sections. In a non-ELF file, every occurrence counts. */
export function namesOutsideDebugInfo(object: Buffer, name: string): boolean {
  let sections: readonly ElfSection[] | undefined
  for (let at = object.indexOf(name); at !== -1; at = object.indexOf(name, at + 1)) {
    sections ??= (elfSections(object) ?? []).filter((section) => section.name.startsWith('.debug_'))
    if (!sections.some(({ from, to }) => at >= from && at < to)) return true
  }
  return false
}
