/** Parses a driver's `-###` output into the commands that it would run. */
export function driverCommands(output: string): readonly (readonly string[])[] {
  const lines = output.split('\n').filter((line) => line.startsWith(' '))
  return lines.map((line) =>
    (line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []).map((arg) =>
      arg
        .replace(/^"(.*)"$/, '$1')
        .replaceAll(/\\(.)/g, '$1')
        .replace(TEMPORARY, ''),
    ),
  )
}

/** The name of the temporary assembly file, which differs on every run. */
const TEMPORARY = /[^/]+(?=\.s$)/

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
