export type Command = readonly string[]

/**
 * Parses the commands in a driver's output for `-###` or `-v`. Each is a line that begins with a space. An argument is
 * either bare and literal, or in double quotes with a backslash before each `"`, `\` and `$`.
 */
export function driverCommands(printed: string): readonly Command[] {
  // clang puts this note before a command that it would run itself.
  return commandsAmong(printed, /^ (?!\(in-process\)\r?$)/)
}

/** Only the commands whose program is in quotes, as it always is in clang's output. */
export function clangCommands(printed: string): readonly Command[] {
  return commandsAmong(printed, /^ "/)
}

function commandsAmong(printed: string, start: RegExp): readonly Command[] {
  const lines = printed.split('\n').filter((line) => start.test(line))
  return lines.map((line) =>
    Array.from(line.matchAll(ARGUMENT), ([bare, quoted]) => quoted?.replace(/\\(.)/gs, '$1') ?? bare),
  )
}

const ARGUMENT = /"((?:\\.|[^"\\])*)"|\S+/gs

/** Cuts the name of the temporary assembly file, which differs on every run. */
export function withoutTemporaryName(command: Command): Command {
  return command.map((arg) => arg.replace(/[^/]+(?=\.s$)/, ''))
}

/** Options for include directories and macros. Their order matters only among options of the same kind. */
const ORDERED_APART: ReadonlySet<string> = new Set(['-I', '-isystem', '-iquote', '-idirafter', '-D'])

/** A command's arguments by kind: the values of each include or macro option, and all other arguments under `''`. */
export type ArgsByKind = ReadonlyMap<string, readonly string[]>

/** Groups a command's arguments by kind, so that commands can be compared regardless of irrelevant ordering. */
export function argsByKind(command: readonly string[]): ArgsByKind {
  const kinds = new Map<string, string[]>()
  for (let at = 0; at < command.length; at += 1) {
    const arg = command[at] ?? ''
    // Options from a specs file appear verbatim, so the value may be joined to the option.
    const [, joined = '', value] = /^(-[ID])(.+)$/s.exec(arg) ?? []
    const isApart = ORDERED_APART.has(arg)
    const kind = isApart ? arg : joined
    if (isApart) at += 1
    kinds.set(kind, [...(kinds.get(kind) ?? []), value ?? command[at] ?? ''])
  }
  return kinds
}

/** Whether two drivers would run the same programs with equivalent arguments. */
export function areEquivalentCommands(one: readonly ArgsByKind[], other: readonly ArgsByKind[]): boolean {
  const [a, b] = [one, other].map((commands) => JSON.stringify(commands.map((kinds) => [...kinds].sort())))
  return a === b
}

export interface AddedOption {
  readonly args: readonly string[]
  /** The nearest earlier argument of its kind that both commands have. */
  readonly after: string | undefined
}

/** The options that `more` adds to `less`; undefined if it also drops or reorders some. */
export function addedOptions(less: ArgsByKind, more: ArgsByKind): readonly AddedOption[] | undefined {
  const added: AddedOption[] = []
  for (const [kind, args] of more) {
    const before = less.get(kind) ?? []
    let matched = 0
    for (const arg of args) {
      if (arg === before[matched]) matched += 1
      else added.push({ args: kind === '' ? [arg] : [kind, arg], after: before[matched - 1] })
    }
    if (matched < before.length) return undefined
  }
  return added
}
