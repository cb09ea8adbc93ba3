import { isAbsolute } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { TOOLCHAIN_ANSWER_MAX_BYTES } from '../../../base/limits/limits.ts'
import { baseName } from '../../../base/paths/file-name.ts'
import type { LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ArchitectureCompiles } from '../calls/architectures.ts'
import type { CcComponents } from '../components.ts'
import { type Command, clangCommands } from './driver-commands.ts'

const NAMES_OUTPUT: ReadonlySet<string> = new Set(['-o', '-dependency-file'])

// Asks the driver whether one compile for each architecture does the same as a call, and how it would join their objects.
// The call itself is shown to the driver every time, because its `lipo` depends on PATH and on several directories.

/** The command that joins the objects; none for a single one. Undefined if the call has to run as one. */
export async function confirmSplit(
  { lightSlots, queries }: CcComponents,
  launcher: LauncherConnection,
  toolchain: Pick<Toolchain, 'id'>,
  split: ArchitectureCompiles,
): Promise<{ readonly join: Command | undefined } | undefined> {
  const { compiles, output } = split
  const commands = await commandsOf(lightSlots, launcher, launcher.hello.args)
  const isJoined = compiles.length > 1
  if (commands?.length !== compiles.length + (isJoined ? 1 : 0)) return undefined
  const [whole, [lipo = '', ...lipoArgs] = []] = [commands.slice(0, compiles.length), commands[compiles.length]]
  const joining = ['-create', '-output', output]
  const objects = whole.map((command) => command[command.indexOf('-o') + 1])
  if (isJoined && !(isAbsolute(lipo) && isDeepStrictEqual(lipoArgs, [...joining, ...objects]))) return undefined

  const expected = whole.map(comparable)
  const areAlike = await queries.ask({
    kind: 'architectures',
    inputs: [toolchain.id, withoutNames(split, expected)],
    dependsOn: 'nothing',
    argv: [],
    parse: async () => {
      for (const [at, { args }] of compiles.entries()) {
        const apart = await commandsOf(lightSlots, launcher, args)
        if (!isDeepStrictEqual(apart?.map(comparable), [expected[at]])) return false
      }
      return true
    },
    holds: (wereAlike) => wereAlike,
  })
  if (!areAlike) return undefined
  return { join: isJoined ? [lipo, ...joining, ...compiles.map(({ object }) => object)] : undefined }
}

/** Undefined if the driver has a message of its own, which only the whole call would print as it should. */
async function commandsOf(
  lightSlots: CcComponents['lightSlots'],
  launcher: LauncherConnection,
  args: readonly string[],
): Promise<readonly Command[] | undefined> {
  const argv = [launcher.hello.compiler, '-###', ...args]
  const slot = await slotFor(launcher, lightSlots)
  const child = await launcher
    .run({ argv, stdout: 'discard', stderr: 'send', maxBytes: TOOLCHAIN_ANSWER_MAX_BYTES })
    .finally(() => slot.release())
  if (child?.exitCode !== 0) return undefined
  const printed = Buffer.from(child.stderr).toString()
  return /^(?! ").*(?:warning|error|note|remark): /m.test(printed) ? undefined : clangCommands(printed)
}

/** Leaves out the outputs, and puts the SDK last. Its position depends on whether it came from SDKROOT, and has no effect. */
function comparable(command: Command): Command {
  const kept = command.filter((_, at) => !NAMES_OUTPUT.has(command[at - 1] ?? ''))
  const namesSdk = (at: number) => kept[at] === '-isysroot' || kept[at - 1] === '-isysroot'
  return [...kept.filter((_, at) => !namesSdk(at)), ...kept.filter((_, at) => namesSdk(at))]
}

/** Leaves out the names of files, so that the sources of a build share one answer. */
function withoutNames({ source, output, compiles }: ArchitectureCompiles, expected: readonly Command[]) {
  const written = compiles.flatMap(({ object, dependencyFile }) => [object, dependencyFile])
  const names = [source, baseName(source), output, ...written]
  const commands = [...expected, ...compiles.map(({ args }) => args)]
  return commands.map((command) => command.map((arg) => (names.includes(arg) ? names.indexOf(arg) : arg)))
}
