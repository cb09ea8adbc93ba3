import { driverCommands } from '../toolchain/driver-commands.ts'
import { LINKER_OPTIONS, type LinkerOption } from './linker-options.ts'

/** The parts of a driver's linker command that determine which files the linker reads and writes. */
export interface LinkerCall {
  /** The program that the driver starts: the linker, or `collect2`, which starts it. */
  readonly program: string
  /** The `-fuse-ld` value that `collect2` is given. */
  readonly flavour: string | undefined
  /** The linker's plugins, which every link loads. */
  readonly plugins: readonly string[]
  /** The `-L` directories, in search order. */
  readonly folders: readonly string[]
  /** The `-rpath` and `-rpath-link` directories, which may contain `$ORIGIN`. */
  readonly runPaths: readonly string[]
  /** The inputs in order, without the object compiled from the source. */
  readonly inputs: readonly LinkerInput[]
  /** The values of `-o`, and the other files that the linker writes. */
  readonly outputs: readonly string[]
  readonly extraOutputs: readonly string[]
}

export type LinkerInput =
  /** An object, a library, or a script in place of one. */
  | { readonly kind: 'file'; readonly path: string; readonly form: LibraryForm }
  | { readonly kind: 'library'; readonly name: string; readonly form: LibraryForm }
  /** A `-T` script. */
  | { readonly kind: 'script'; readonly path: string; readonly form: LibraryForm }
  /** A file that cannot name others, such as a version script. */
  | { readonly kind: 'data'; readonly path: string }

/** Which files satisfy `-lm`: `libm.so` or else `libm.a` (`any`), or only `libm.a` (`archive`). */
export type LibraryForm = 'any' | 'archive'

/**
 * Parses what `-###` prints on stderr in the C locale. With a source, the last command must link the output of the one
 * before it; without, it must be the only one. Returns undefined otherwise, or if a linker option is unknown and so may
 * name a file.
 */
export function parseLinkerCall(printed: string, source: string | undefined): LinkerCall | undefined {
  const commands = driverCommands(printed)
  const [program, ...args] = commands.at(-1) ?? []
  if (program === undefined) return undefined
  if (source === undefined) return commands.length === 1 ? parseLinkerArgs(program, args) : undefined
  const compiling = commands.at(-2) ?? []
  const object = compiling[compiling.indexOf('-o') + 1]
  const rest = args.filter((arg) => arg !== object)
  return rest.length < args.length ? parseLinkerArgs(program, rest) : undefined
}

/** The linker's arguments in such output, except for paths: those are inputs, outputs or temporary files. */
export function linkerSettings(printed: string): readonly string[] {
  return (driverCommands(printed).at(-1) ?? []).filter((arg) => !arg.includes('/'))
}

function parseLinkerArgs(program: string, args: readonly string[]): LinkerCall | undefined {
  const reader = new ArgsReader()
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (arg.startsWith('@')) return undefined // A response file.
    const match: Match | undefined = arg.startsWith('-') ? matchOption(arg) : { option: INPUT, value: arg }
    if (match === undefined) return undefined
    const { option } = match
    const value = match.value ?? (option.value === 'required' ? args[++at] : '')
    if (value === undefined || value.startsWith('@') || option.accepts?.test(value) === false) return undefined
    if (!reader.read(option, value)) return undefined
  }
  const { flavour, plugins, folders, runPaths, inputs, outputs, extraOutputs } = reader
  return { program, flavour, plugins, folders, runPaths, inputs, outputs, extraOutputs }
}

const INPUT: LinkerOption = { value: 'required', means: 'input', accepts: /^(?![=$])./ }

interface Match {
  readonly option: LinkerOption
  /** Undefined unless it is part of the same argument. */
  readonly value?: string | undefined
}

/** Long options take one dash or two, and `=` before a joined value. */
function matchOption(arg: string): Match | undefined {
  const [, name = '', value] = /^--?([^=]*)(?:=(.*))?$/s.exec(arg) ?? []
  const option = LINKER_OPTIONS.get(name)
  const isShort = name.length === 1
  if (option !== undefined && !(isShort && (value !== undefined || arg.startsWith('--'))))
    return option.value === 'none' && value !== undefined ? undefined : { option, value }
  const short = LINKER_OPTIONS.get(arg.charAt(1))
  return short?.joins?.test(arg) ? { option: short, value: arg.slice(2) } : undefined
}

class ArgsReader {
  flavour: string | undefined
  readonly plugins: string[] = []
  readonly folders: string[] = []
  readonly runPaths: string[] = []
  readonly inputs: LinkerInput[] = []
  readonly outputs: string[] = []
  readonly extraOutputs: string[] = []
  #form: LibraryForm = 'any'
  #isStatic = false
  readonly #pushed: LibraryForm[] = []

  /** Returns false if linkers disagree on what the option means here. */
  read({ means }: LinkerOption, value: string): boolean {
    const form = this.#form
    switch (means) {
      case 'nothing':
        break
      case 'input':
        this.inputs.push({ kind: 'file', path: value, form })
        break
      case 'library':
        this.inputs.push({ kind: 'library', name: value, form })
        break
      case 'script':
      case 'data':
        this.inputs.push(means === 'data' ? { kind: means, path: value } : { kind: means, path: value, form })
        break
      case 'plugins':
      case 'folders':
      case 'outputs':
      case 'extraOutputs':
        this[means].push(value)
        break
      case 'runPaths':
        this.runPaths.push(...value.split(':'))
        break
      case 'flavour':
        this.flavour = value
        break
      case 'static':
        // For gold, `-static` applies to the whole command line.
        this.#isStatic = true
        this.#form = 'archive'
        return this.inputs.every(({ kind }) => kind !== 'library')
      case 'archive':
      case 'any':
        this.#form = means
        return means === 'archive' || !this.#isStatic
      case 'push':
        this.#pushed.push(form)
        break
      case 'pop':
        this.#form = this.#pushed.pop() ?? form
        break
    }
    return true
  }
}
