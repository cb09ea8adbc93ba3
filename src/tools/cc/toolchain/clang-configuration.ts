import { dirname, resolve } from 'node:path'
import { CONFIGURATION_FILES_MAX } from '../../../base/limits/limits.ts'
import { disk } from '../../../inputs/reads.ts'

/** The configuration files that clang has read, from its output for `-v`. */
export function reportedConfigFiles(printed: string): readonly string[] {
  return [...printed.matchAll(/^Configuration file: (.+)$/gm)].flatMap(([, file]) => file ?? [])
}

/** The directories that clang was built to search for configuration files besides its own, from its output for `-v`. */
export function reportedConfigFolders(printed: string): ReadonlyMap<string, string> {
  const lines = printed.matchAll(/^(System|User) configuration file directory: (.+)$/gm)
  return new Map([...lines].map(([, kind = '', folder = '']) => [kind, folder]))
}

export interface Configuration {
  /** The given files and those that they include, each once. */
  readonly files: readonly string[]
  readonly options: readonly string[]
}

/** Reads configuration files as "Configuration files" in clang's user manual describes them. */
export function readConfiguration(given: readonly string[]): Configuration {
  const files = new Set(given)
  let reads = 0
  const read = (file: string, includers: readonly string[]): readonly string[] => {
    reads += 1
    if (includers.includes(file) || reads > given.length + CONFIGURATION_FILES_MAX) return [`@${file}`]
    files.add(file)
    const folder = dirname(file)
    // clang fails on an unreadable file, so nothing gets compiled.
    return configArguments(disk.read(file)?.toString() ?? '')
      .map((arg) => arg.replaceAll('<CFGDIR>', () => folder))
      .flatMap((arg) => (arg.startsWith('@') ? read(resolve(folder, arg.slice(1)), [...includers, file]) : arg))
  }
  const options = given.flatMap((file) => read(file, []))
  return { files: [...files], options }
}

/** Splits the text of a configuration file: comment lines, continued lines, quotes and backslashes. */
export function configArguments(text: string): readonly string[] {
  const lines = text.match(/#.*|(?=\S)(?:\\\r\n|\\[\s\S]|.)+/g) ?? []
  return lines
    .filter((line) => !line.startsWith('#'))
    .flatMap((line) => line.replace(/\\\r?\n|(\\.)/g, '$1').match(ARGUMENT) ?? [])
    .map((arg) => arg.replace(QUOTED, (part) => (part.startsWith('\\') ? part.slice(1) : unquoted(part))))
    .filter((arg) => arg !== '')
}

const ARGUMENT = /(?:\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^\s"'\\])+/g
const QUOTED = /\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g

function unquoted(part: string): string {
  return part.slice(1, -1).replace(/\\(.)/g, '$1')
}
