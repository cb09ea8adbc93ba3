import { resolve } from 'node:path'
import type { Command, CommandSections, Context } from './command.ts'
import { type CommandName, namingTerminal } from './command-name.ts'
import { EXIT, type ExitCode, printError } from './exit-codes.ts'
import { commandHelp, commandList, groupHelp, mainHelp } from './help.ts'
import { withDeferredNode } from './nodes/ensure-node.ts'
import { isFrozenStatus, otherVersionNotice } from './nodes/other-version.ts'
import { installedFolder, packageVersion } from './package-folder.ts'
import { findCommand, parseCall } from './parse-command.ts'

/** Runs one command of `hg`, whose messages call it `name()`. Never rejects. */
export async function runHg(
  sections: CommandSections,
  argv: readonly string[],
  context: Context,
  name: () => CommandName = () => 'hg',
): Promise<ExitCode> {
  const terminal = namingTerminal(context.terminal, name, ['err'])
  const commands = Object.values(sections).flat()
  try {
    if (['--version', '-V', 'version'].includes(argv[0] ?? '')) {
      terminal.out(`${packageVersion}\n`)
      return EXIT.ok
    }
    const asksForHelp = argv[0] === 'help'
    if (asksForHelp && argv[1] === 'all') {
      terminal.out(commandList(sections, name()))
      return EXIT.ok
    }
    const found = findCommand(commands, asksForHelp ? argv.slice(1) : argv)
    if ('group' in found) {
      const asked = asksForHelp || argv.slice(found.group.length).some((word) => word === '--help' || word === '-h')
      const help =
        found.group.length === 0
          ? mainHelp(sections, name(), resolve(installedFolder(context), 'docs'))
          : groupHelp(commands, found.group, name())
      terminal[asked ? 'out' : 'err'](help)
      return asked ? EXIT.ok : EXIT.usage
    }
    const call = parseCall(found.command, found.rest)
    if (asksForHelp || call.flags.help === true) {
      terminal.out(commandHelp(found.command, name()))
      return EXIT.ok
    }
    const isVerbatim = call.flags.json === true || found.command.verbatim === true
    const own = { ...context, terminal: isVerbatim ? terminal : namingTerminal(terminal, name, ['out', 'raw']) }
    const exit = await withDeferredNode(context, async () => (await found.command.run(call, own)) ?? EXIT.ok)
    await warnAboutOtherVersion({ ...context, terminal }, found.command)
    return exit
  } catch (error) {
    return printError(error, terminal)
  }
}

/** Runs after the command, which may have stopped the node. */
async function warnAboutOtherVersion({ ask, terminal }: Context, { words }: Command): Promise<void> {
  const node = await ask('status', isFrozenStatus).catch(() => undefined) // The command has reported any error.
  const hasRestarted = words.join(' ') === 'node restart'
  const notice = node && otherVersionNotice(node, { version: packageVersion, hasRestarted })
  if (notice !== undefined) terminal.err(`${notice}\n`)
}
