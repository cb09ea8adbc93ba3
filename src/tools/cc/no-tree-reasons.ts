import type { Unfit } from './trees/built-tree.ts'

/** Why a compile has no input tree, and the header, option or variable behind that. */
export interface NoTree {
  readonly reason: Unfit['why'] | 'system-folder' | 'scanner-mismatch' | 'generated-meanwhile' | 'pasted-time'
  readonly cause?: string | undefined
}

/** Each is followed by its cause. */
export const NO_TREE_REASONS: Readonly<Record<NoTree['reason'], string>> = {
  'computed-include': 'a macro decides which file is included',
  'computed-probe': 'a macro decides which file is tested for or embedded',
  'assembler-include': 'a macro may decide which file the assembler reads',
  'dependency-pragma': 'a pragma compares the times of files',
  'file-pragma': 'a pragma puts one file in the place of another',
  'unspeakable-name': 'the name of an included file has a backslash or is not valid UTF-8',
  excessive: 'a file is too deeply nested or has too long a directive',
  unreadable: 'an input is unreadable or not a regular file',
  'precompiled-folder': 'the compiler chooses from a directory of precompiled headers',
  'precompiled-alone': 'the source of a precompiled header is not known',
  'too-many-files': 'it may include too many files',
  'too-large': 'one of its files is too large',
  'unicode-space': 'a no-break space or another Unicode space stands outside comments and strings',
  'search-path': 'an option or variable changes how the compiler finds or reads headers',
  'several-names': 'it includes one file under several names',
  modules: 'it seems to use C++ modules whose files are not known',
  link: 'the linker’s inputs are not all known',
  'system-folder': 'it reads a file in a system directory, which differs between machines',
  'generated-meanwhile': 'it names, but does not read, a header that the build generates while it is compiled',
  'pasted-time': 'macros paste the name of `__DATE__` or `__TIME__` together',
  'scanner-mismatch': 'the compiler once read a file that the include scanner had missed',
}
