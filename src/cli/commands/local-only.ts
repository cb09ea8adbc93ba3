import { existsSync, lstatSync, rmdirSync, statSync, unlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { messageOf } from '../../base/errors.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { systemMarkerFiles as files, MARKER_NAME, markersOver, projectRoot } from '../../execution/privacy/marker.ts'
import { type Command, type CommandCall, type Context, JSON_FLAG, printResult } from '../command.ts'
import { type CommandError, commandFailed, usageError } from '../exit-codes.ts'

const MARKER_TEXT = `# hybridgrid keeps everything in and below this directory on the machine that builds it.
# Only the name of this file counts, not its content. \`hg local-only off\` removes it.
`

export const localOnlyOn: Command = {
  words: ['local-only', 'on'],
  summary: 'keep a project on this machine in every build',
  notes: `Creates ${MARKER_NAME} in DIR; by default at the root of the current repository or source tree.`,
  argument: '[DIR]',
  flags: [],
  run: async (call, context) => {
    const folder = folderOf(call, context)
    const marker = join(call.argument === undefined ? projectRoot(files, folder) : folder, MARKER_NAME)
    change(marker, () => lstatSync(marker, { throwIfNoEntry: false }) ?? writeFileSync(marker, MARKER_TEXT))
    context.terminal.out(`${printable(marker)}\n`)
    context.terminal.err('this project now stays on this machine; commit the file to cover every clone\n')
  },
}

export const localOnlyOff: Command = {
  words: ['local-only', 'off'],
  summary: 'let other machines compile a project again',
  argument: '[DIR]',
  flags: [],
  run: async (call, context) => {
    const folder = folderOf(call, context)
    const [nearest, outer] = markersOver(files, folder)
    if (nearest === undefined) return context.terminal.err(`${printable(folder)} is not marked local-only\n`)
    // A marker above the project also covers others, which the user may not have in mind.
    if (dirname(nearest).length < projectRoot(files, folder).length) throw markedAbove(folder, nearest)
    change(nearest, () => (lstatSync(nearest).isDirectory() ? rmdirSync : unlinkSync)(nearest))
    context.terminal.err(`removed ${printable(nearest)}\n`)
    if (outer !== undefined) throw markedAbove(folder, outer)
  },
}

export const localOnlyStatus: Command = {
  words: ['local-only', 'status'],
  summary: 'show whether a directory is marked local-only',
  argument: '[DIR]',
  flags: [JSON_FLAG],
  run: async (call, context) => {
    const [marker = null] = markersOver(files, folderOf(call, context))
    const line = marker === null ? 'not marked local-only' : `marked local-only by ${printable(marker)}`
    printResult(context, call.flags, { marker }, () => `${line}\n`)
  },
}

function folderOf({ argument = '.' }: CommandCall, { cwd }: Context): string {
  const folder = resolveUserPath(cwd, argument)
  if (existsSync(folder) && statSync(folder).isDirectory()) return files.realPath(folder)
  throw usageError(`'${argument}' is not a directory`, 'name the root directory of the project')
}

function markedAbove(folder: string, marker: string): CommandError {
  const hint = `run \`hg local-only off\` in ${dirname(marker)} to release everything below it`
  return commandFailed(`${folder} is still local-only because of ${marker}`, hint)
}

function change(marker: string, work: () => void): void {
  try {
    work()
  } catch (error) {
    throw commandFailed(`cannot change ${marker}: ${messageOf(error)}`, 'check its permissions')
  }
}
