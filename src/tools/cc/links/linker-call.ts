import { driverCommands } from '../toolchain/driver-commands.ts'
import { LINKER_OPTIONS, type LinkerOption } from './linker-options.ts'

/** The parts of a driver's linker command that determine which files the linker reads and writes. */
export type LinkerCall = Readonly<ReturnType<typeof emptyCall>>

/** `program` is what the driver starts: the linker, or `collect2`, which starts it. */
function emptyCall(program: string) {
  return {
    program,
    /** The `-fuse-ld` value that `collect2` is given. */
    flavour: undefined as string | undefined,
    /** The linker's plugins, which every link loads. */
    plugins: [] as string[],
    /** The `-L` directories, in search order. */
    folders: [] as string[],
    /** The `-rpath` and `-rpath-link` directories, which may contain `$ORIGIN`. */
    runPaths: [] as string[],
    /** The inputs in order, without the object compiled from the source. */
    inputs: [] as LinkerInput[],
    /** The values of `-o`, and the other files that the linker writes. */
    outputs: [] as string[],
    extraOutputs: [] as string[],
  }
}

export type LinkerInput =
  /** A `file` is an object, a library, or a script in place of one. A `script` is named by `-T`. */
  | { readonly kind: 'file' | 'script'; readonly path: string; readonly form: LibraryForm }
  | { readonly kind: 'library'; readonly name: string; readonly form: LibraryForm }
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
  const call = emptyCall(program)
  const pushed: LibraryForm[] = []
  let form: LibraryForm = 'any'
  let isStatic = false
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (arg.startsWith('@')) return undefined // A response file.
    const match: Match | undefined = arg.startsWith('-') ? matchOption(arg) : { option: INPUT, value: arg }
    if (match === undefined) return undefined
    const { option } = match
    const value = match.value ?? (option.value === 'required' ? args[++at] : '')
    if (value === undefined || value.startsWith('@') || option.accepts?.test(value) === false) return undefined
    const { means } = option
    switch (means) {
      case 'input':
      case 'script':
        call.inputs.push({ kind: means === 'input' ? 'file' : means, path: value, form })
        break
      case 'library':
        call.inputs.push({ kind: means, name: value, form })
        break
      case 'data':
        call.inputs.push({ kind: means, path: value })
        break
      case 'runPaths':
        call.runPaths.push(...value.split(':'))
        break
      case 'flavour':
        call.flavour = value
        break
      // Linkers disagree here: for gold, `-static` applies to the whole command line.
      case 'static':
        if (call.inputs.some(({ kind }) => kind === 'library')) return undefined
        isStatic = true
        form = 'archive'
        break
      case 'archive':
      case 'any':
        if (means === 'any' && isStatic) return undefined
        form = means
        break
      case 'push':
        pushed.push(form)
        break
      case 'pop':
        form = pushed.pop() ?? form
        break
      default:
        if (means !== 'nothing') call[means].push(value)
    }
  }
  return call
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
