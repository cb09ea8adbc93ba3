import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** A program that people type instead of make, with a project for it. */
export interface FrontEnd {
  /** Markdown. */
  readonly title: string
  /** The programs or files that it needs, and their Debian packages. */
  readonly packages?: Readonly<Record<string, string>>
  /** Installs what Debian lacks. Returns whether that is there now. */
  readonly install?: () => boolean
  /** Where the nodes find a compiler that `install` brings. */
  readonly compilerDirectory?: string
  /** Set if it has to run as an ordinary user. */
  readonly refusesRoot?: true
  /** Writes the project into an empty directory. */
  readonly write: (directory: string) => void | Promise<void>
  /** Matches the names of the project's sources, and not those of configure tests. */
  readonly sources: RegExp
  readonly compiles: number
  /** Shell commands. They run in the project, and leave the installed files in `$OUT`. Only `build` runs under `hgbuild`. */
  readonly before?: string
  readonly build: string
  readonly after?: string
}

export const UNITS = Array.from({ length: 8 }, (_, at) => `unit${at}.c`)

/** A project of `UNITS` and these files. Projects with different names share no cached result. */
export function smallProject(
  name: string,
  files: Readonly<Record<string, string>>,
  headers: readonly string[] = ['stdio.h'],
): Pick<FrontEnd, 'write' | 'sources' | 'compiles'> {
  const includes = headers.map((header) => `#include <${header}>\n`).join('')
  const units = UNITS.map((unit, at) => [unit, `${includes}int unit${at}(void) { return puts("${name}"); }\n`] as const)
  const write = (directory: string) => {
    for (const [path, text] of [...units, ...Object.entries(files)]) {
      mkdirSync(dirname(join(directory, path)), { recursive: true })
      writeFileSync(join(directory, path), text)
    }
  }
  return { write, sources: /\bunit\d\.c$/, compiles: UNITS.length }
}

/** It also installs the paths of its tools, as projects with a `-config` script do. */
export const CMAKE_LISTS = `cmake_minimum_required(VERSION 3.17)
project(demo C)
add_library(demo SHARED ${UNITS.join(' ')})
file(WRITE \${CMAKE_BINARY_DIR}/tools.txt "\${CMAKE_C_COMPILER} \${CMAKE_AR} \${CMAKE_MAKE_PROGRAM}")
install(TARGETS demo DESTINATION lib)
install(FILES \${CMAKE_BINARY_DIR}/tools.txt DESTINATION share/demo)
`
