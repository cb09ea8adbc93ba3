import { posix } from 'node:path'

/** One source file, by its path inside the project: `src/base/clock.ts`. */
export interface SourceFile {
  readonly path: string
  readonly text: string
}

/** What is wrong with a file, a sentence each. */
export type Rule = (file: SourceFile) => readonly string[]

/** Length follows the idea; beyond this there is surely more than one. */
const LINES_MAX = 400
/** Exempt from LINES_MAX: a flat table of constants has no logic to split up, and each constant needs its reason. */
const LONG_TABLES = ['src/base/limits/limits.ts']

/** Files outside src/tools/cc/families that may tell gcc from clang by name, and why. */
export const FAMILY_EXCEPTIONS: Readonly<Record<string, string>> = {
  'src/tools/cc/keys/moved-dependencies.ts': "holds one writer for each family's dependency files",
  'src/tools/cc/toolchain/native-args.ts': "holds one parser for each family's output of -march=native",
  'src/tools/cc/includes/scan-directives.ts': 'compares the namespace of a pragma, not a family',
  'src/action/shown-paths.ts': 'compares the name of a directory, not a family',
  'src/cli/selftest/explanations.ts': 'names the packages to install',
  'src/tools/cc/worker/equivalence-refusal.ts': 'lists the compiles for which each family is proven equivalent',
  'src/tools/cc/worker/equivalent-toolchains.ts': 'chooses the candidates for that proof',
  'src/tools/cc/worker/program-requests.ts': 'prefers gcc where the client asked for neither',
}

/** Whether code compares something with the name of a compiler family, or keeps a table by family. */
export function namesFamilies(text: string): boolean {
  return /(?:[!=]==|\bcase) '(?:gcc|clang)'|'(?:gcc|clang)' [!=]==|Record<CompilerFamily\b/.test(withoutComments(text))
}

/** What differs between gcc and clang is a trait in src/tools/cc/families. */
export const familiesByTraits: Rule = ({ path, text }) =>
  path.startsWith('src/tools/cc/families/') || path in FAMILY_EXCEPTIONS || !namesFamilies(text)
    ? []
    : [`${path}: tells gcc from clang by name; ask a trait of src/tools/cc/families/families.ts`]

/** These read the commands in build files, or adapt a compile to a system without namespaces. */
const READERS_OF_OPTIONS = [
  'src/look-ahead/speculation/build-files/',
  'src/sandbox/mac-sandbox.ts',
  'src/sandbox/plain-arguments.ts',
]
const GCC_OPTION = /['`^]-(?:[cDEILlOoSUx]'|M[DFMPQT]?'|f[a-z(]|W[a-z]|i(?:nclude|quote|system))/

/** The core asks a tool what a command line means. */
export const optionsOnlyInTools: Rule = ({ path, text }) =>
  ['sandbox', 'cache', 'scheduler', 'shipping', 'worker', 'execution', 'agent', 'look-ahead', 'repeats'].includes(
    folderOf(path),
  ) &&
  !READERS_OF_OPTIONS.some((reader) => path.startsWith(reader)) &&
  GCC_OPTION.test(withoutComments(text))
    ? [`${path}: knows an option of gcc; ask the tool`]
    : []

/** The code that plans calls. Workers and shipping serve peers. */
const PLANNING = /^src\/(?:action|observer|toolchain|tools|execution\/planning)\/(?!(?:.*\/)?(?:worker|shipping)\/)/
/** `node:fs/promises` is left to scratch files and probes: a plan that waits for it is never recorded. */
const UNNOTED_READ =
  /\b(?:(?:access|exists|[fl]?stat|glob|open|opendir|read|readdir|readFile|readlink|realpath)Sync|systemSyncFiles|treeFiles|process\.env)\b|\/(?:file-head|names-in)\.ts|(?:\* as \w+|import \w+) from 'node:fs'/

/** Files and directories there that may read in other ways, and why no plan depends on that. */
export const READ_EXCEPTIONS: Readonly<Record<string, string>> = {
  'src/observer/can-observe.ts': 'reads its own scratch files',
  'src/toolchain/toolchain-registry.ts': "searches the node's own PATH, and makes a table where there is no node",
  'src/tools/cc/client.ts': "warms up the compilers in the node's own PATH",
  'src/tools/cc/compatible/start-qualification.ts': "probes compilers in the node's own environment",
  'src/tools/cc/includes/scan-tasks.ts': 'reads for the table, in another thread',
  'src/tools/cc/incremental/': 'decides only how a miss runs, which no record repeats',
  'src/tools/cc/make-components.ts': "compares the node's drives with each call's",
  'src/tools/cc/option-allowlist/option.ts': "reads a variable of the node's own, which only tests set",
  'src/tools/cc/sharing/': 'gives advice',
  'src/tools/commands/untouched-compiles.ts': 'looks for a program of our own, for calls that get no record',
  'src/tools/rustc/build-script.ts': 'finds directories for privacy, which a record leaves to the node',
  'src/tools/shared/observed/processor.ts': 'notes that its answer ends with the node',
  'src/tools/rustc/rustc-identity.ts': "finds the toolchains in the node's own RUSTUP_HOME",
  'src/tools/rustc/sharing-setup.ts': 'gives advice',
}

/** Whether code reads a file or a variable in a way that no plan would note. */
export function readsUnnoted(text: string): boolean {
  return UNNOTED_READ.test(withoutComments(text))
}

/** A read that is not noted lets a launcher repeat an outdated answer. */
export const planningReadsThroughTable: Rule = ({ path, text }) =>
  PLANNING.test(path) && readsUnnoted(text) && !Object.keys(READ_EXCEPTIONS).some((each) => path.startsWith(each))
    ? [`${path}: reads without a note; use the path table, \`disk\` or the call's variables`]
    : []

/** Circles among C sources, each taken together with its header. */
export function circlesInC(files: readonly SourceFile[]): readonly string[] {
  const includes = new Map<string, readonly string[]>()
  for (const { path, text } of files) {
    const source = withoutExtension(path)
    const named = [...text.matchAll(/^#include "([^"]+)"/gm)].map(([, name = '']) => name)
    const others = named.map((name) => withoutExtension(posix.join(posix.dirname(path), name)))
    includes.set(source, [...(includes.get(source) ?? []), ...others.filter((other) => other !== source)])
  }
  return circles(includes)
}

function withoutExtension(path: string): string {
  return path.replace(/\.\w+$/, '')
}

function circles(uses: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const reach = (from: string): ReadonlySet<string> => {
    const seen = new Set<string>()
    const next = [...(uses.get(from) ?? [])]
    for (let path = next.pop(); path !== undefined; path = next.pop()) {
      if (seen.has(path)) continue
      seen.add(path)
      next.push(...(uses.get(path) ?? []))
    }
    return seen
  }
  const reached = new Map([...uses.keys()].map((path) => [path, reach(path)]))
  return [...reached].flatMap(([path, others]) =>
    [...others]
      .filter((other) => path !== other && reached.get(other)?.has(path))
      .map((other) => `${path} and ${other} import each other`),
  )
}

/** Names that read the machine's time or chance, or set its timers. */
const AMBIENT =
  /\b(Date\.now|new Date\(\)|performance\.now|setTimeout|setInterval|setImmediate|AbortSignal\.timeout|Math\.random|getRandomValues|randomUUID|randomBytes|node:timers)\b/g

/** Files that may use some of these names, and why. */
export const AMBIENT_EXCEPTIONS: Readonly<Record<string, { readonly names: readonly string[]; readonly why: string }>> =
  {
    'src/base/clock.ts': {
      names: ['Date.now', 'performance.now', 'setTimeout', 'setImmediate'],
      why: 'this is where time comes in',
    },
    'src/base/random.ts': { names: ['Math.random', 'getRandomValues'], why: 'this is where chance comes in' },
  }

/** Time and chance come in as arguments, so that a test can own them. */
export const timeAndChancePassedIn: Rule = ({ path, text }) =>
  ambientNames(text)
    .filter((name) => !AMBIENT_EXCEPTIONS[path]?.names.includes(name))
    .map((name) => `${path}: ${name} is ambient; take a Clock or a Random`)

/** The names of ambient time and chance that a file uses. */
export function ambientNames(text: string): readonly string[] {
  return [...withoutComments(text).matchAll(AMBIENT)].map(([name]) => name)
}

/** No escape from the types, and one way to export. */
export const noEscapes: Rule = ({ path, text }) => {
  const code = withoutComments(text)
  return [
    ...(/\bas any\b/.test(code) ? [`${path}: as any`] : []),
    ...(/^\s*export default\b|\bas default\b/m.test(code) ? [`${path}: a default export`] : []),
  ]
}

/** Node's own recursion never ends where the system refuses: see src/base/files/make-folder.ts. */
export const foldersMadeOurWay: Rule = ({ path, text }) =>
  /\bmkdir(?:Sync)?\(.*\brecursive\b/.test(withoutComments(text)) ? [`${path}: mkdir; use makeFolder`] : []

/**
 * A background node has no console, so Windows opens a window for each child that is started without `windowsHide`.
 * The commands in `src/cli` run in a terminal, which their children share.
 */
export const childWindowsHidden: Rule = ({ path, text }) => {
  if (folderOf(path) === 'cli' || !text.includes("'node:child_process'")) return []
  const code = withoutComments(text)
  return [...code.matchAll(/(?<![.\w])(?:spawn|exec|execFile|fork)(?:Sync)?\(/g)]
    .filter(({ index }) => !callAt(code, index).includes('windowsHide: true'))
    .map(([call]) => `${path}: ${call}) needs windowsHide: true`)
}

/** The call that starts at `index`, up to its closing parenthesis. */
function callAt(code: string, index: number): string {
  let depth = 0
  for (let at = index; at < code.length; at++) {
    if (code[at] === '(') depth++
    if (code[at] === ')' && --depth === 0) return code.slice(index, at)
  }
  return code.slice(index)
}

/** One idea per file. */
export const shortFiles: Rule = ({ path, text }) => {
  if (LONG_TABLES.includes(path)) return []
  const lines = text.split('\n').length - 1
  return lines > LINES_MAX ? [`${path}: ${lines} lines, where ${LINES_MAX} are the most`] : []
}

/** `base` of `src/base/clock.ts`. */
function folderOf(path: string): string {
  return path.split('/')[1] ?? ''
}

/** Roughly: a comment sign within a string ends the line too, which can only hide, never accuse. */
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '$1')
}
