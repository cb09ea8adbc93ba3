import meow from 'meow'
import { nearest } from '../base/data/nearest.ts'
import { messageOf } from '../base/errors.ts'
import { EQUIVALENTS, equivalentOptions } from './cc/equivalents.ts'
import { type Command, type CommandCall, type Flag, HELP_FLAG } from './command.ts'
import { type CommandError, usageError } from './exit-codes.ts'

/** Finds the command or group that `argv` starts with. Throws `CommandError` for an unknown command. */
export function findCommand(
  commands: readonly Command[],
  argv: readonly string[],
): { readonly command: Command; readonly rest: readonly string[] } | { readonly group: readonly string[] } {
  const words: string[] = []
  for (;;) {
    const next = argv[words.length]
    const candidates = commands.filter((command) => words.every((word, at) => command.words[at] === word))
    const command = candidates.find((each) => each.words.length === words.length)
    if (command !== undefined) return { command, rest: argv.slice(words.length) }
    if (next === undefined || (next.startsWith('-') && equivalentOptions([next]).length === 0)) return { group: words }
    const choices = new Set(candidates.map((each) => each.words[words.length] ?? ''))
    if (!choices.has(next)) throw unknownCommand(argv, words, choices)
    words.push(next)
  }
}

/** Parses the arguments after a command's name. Throws `CommandError` for any that the command does not accept. */
export function parseCall(command: Command, rest: readonly string[]): CommandCall {
  const known = [...command.flags, HELP_FLAG]
  const dashes = command.trailing === undefined ? -1 : rest.indexOf('--')
  const own = withValuesMarked(command, dashes < 0 ? rest : rest.slice(0, dashes), known)
  const { flags, input } = parseWithMeow(command, own, known)
  const names = new Map(known.map((flag) => [camelCase(flag.name), flag.name]))
  const entries = Object.entries(flags).map(([key, value]) => {
    const name = names.get(key)
    if (name === undefined) throw unknownFlag(command, key, known)
    return [name, value]
  })
  const given = command.joinsWords && input.length > 0 ? [input.join(' ')] : input
  const [argument, extra] = command.argument === undefined ? [undefined, ...given] : given
  if (extra !== undefined) throw usage(command, `unexpected argument '${extra}' for \`hg ${command.words.join(' ')}\``)
  const trailing = dashes >= 0 && { trailing: rest.slice(dashes + 1) }
  return { flags: Object.fromEntries(entries), argument, ...trailing, words: rest }
}

/** meow would take a value that begins with a dash for a flag. Only the command's own flags are never values. */
function withValuesMarked(command: Command, words: readonly string[], known: readonly Flag[]): readonly string[] {
  const isForeignOption = (word: string) =>
    /^--?[^-]/.test(word) &&
    !known.some(({ name, short }) => [`--${name}`, `--no-${name}`, short && `-${short}`].includes(word.split('=')[0]))
  const marked: string[] = []
  for (const [at, word] of words.entries()) {
    if (word === '--') return [...marked, ...words.slice(at)]
    const previous = marked.at(-1)
    if (previous === undefined || !isForeignOption(word)) marked.push(word)
    else if (command.takesOptions) return [...marked, '--', ...words.slice(at)]
    else if (known.some(({ name, shape }) => shape !== 'switch' && previous === `--${name}`))
      marked.splice(-1, 1, `${previous}=${word}`)
    else marked.push(word)
  }
  return marked
}

function parseWithMeow(command: Command, rest: readonly string[], known: readonly Flag[]) {
  try {
    return meow({
      importMeta: import.meta,
      pkg: { name: 'hg' },
      argv: [...rest],
      autoHelp: false,
      autoVersion: false,
      allowUnknownFlags: true, // `parseCall` rejects them, with a suggestion.
      booleanDefault: undefined,
      flags: Object.fromEntries(known.map((flag) => [camelCase(flag.name), meowFlag(flag)])),
    })
  } catch (error) {
    throw usage(command, messageOf(error).replace(/^The flag (\S+) can only be set once\.$/, '$1 is given twice'))
  }
}

function meowFlag({ shape, short }: Flag) {
  const shortFlag = short === undefined ? {} : { shortFlag: short }
  if (shape === 'switch') return { type: 'boolean' as const, ...shortFlag }
  return { type: 'string' as const, isMultiple: shape === 'repeated', ...shortFlag }
}

function unknownFlag(command: Command, key: string, known: readonly Flag[]): CommandError {
  const dashed = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
  const name = dashed.length === 1 ? `-${dashed}` : `--${dashed}`
  const documented = known.filter((flag) => !flag.hidden).map((flag) => flag.name)
  const suggestion = nearest(dashed, documented)
  const hint = suggestion === undefined ? EQUIVALENTS.get(name) : `did you mean --${suggestion}?`
  return usage(command, `\`hg ${command.words.join(' ')}\` has no option ${name}`, hint)
}

function unknownCommand(argv: readonly string[], words: readonly string[], choices: ReadonlySet<string>): CommandError {
  const given = argv.slice(0, words.length + 1)
  const unknown = given.at(-1) ?? ''
  const suggestion = nearest(unknown, choices)
  // `hg cache status` is a misspelling of `hg cache stats`, and not about the node.
  const equivalent = words.length > 0 && suggestion !== undefined ? undefined : EQUIVALENTS.get(unknown)
  const equivalents = new Set([equivalent ?? [], equivalentOptions(argv)].flat())
  const hint =
    suggestion === undefined
      ? `see \`${['hg', ...words, '--help'].join(' ')}\``
      : `did you mean \`${['hg', ...words, suggestion].join(' ')}\`?`
  return usageError(`\`hg ${given.join(' ')}\` is not a command`, [...equivalents].join('\n  hint: ') || hint)
}

function usage(command: Command, message: string, hint?: string): CommandError {
  return usageError(message, hint ?? `see \`hg ${command.words.join(' ')} --help\``)
}

function camelCase(name: string): string {
  return name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
}
