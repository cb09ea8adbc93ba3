import { existsSync, readFileSync, realpathSync, rmdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { userHome } from '../../base/state/state-folder.ts'
import { databaseHome } from '../../base/system/user-home.ts'
import { belongings, runtimeFolders } from '../belongings.ts'
import { type Command, type Context, option } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { installedFolder } from '../package-folder.ts'
import { nodeProgram } from '../service/node-program.ts'
import { localServicePlan, removeService } from '../service/service.ts'
import type { ServicePlan } from '../service/service-plan.ts'
import { textTable } from '../terminal/text-table.ts'
import { stopNode } from './node-stop.ts'

export const uninstall: Command = {
  words: ['uninstall'],
  summary: 'remove hybridgrid’s data from this machine',
  notes:
    'Stops the node and removes this user’s state, cache, mesh key and other files outside the package.\n' +
    'It then says how to remove the package itself.',
  flags: [option('--yes', 'remove the files; without this option they are only listed')],
  run: async ({ flags }, context) => {
    const { terminal, stateDirectory, env } = context
    const isSure = flags.yes === true
    const inputs = { platform: process.platform, env, homeFolder: databaseHome() }
    const service = localServicePlan(context, 'user')
    const own = service !== undefined && isServiceOf(service, context) ? service : undefined
    const userId = process.geteuid?.() ?? 0
    const all = belongings({ stateDirectory, env, userHome: userHome(inputs), userId })
    const found = [
      ...(own === undefined ? [] : [{ path: own.file, what: 'the service' }]),
      ...all.filter(({ isShared }) => !isShared || !env.HG_HOME),
    ]
    terminal.out(textTable(found.map(({ path, what }) => [path, what])))
    const left = all.filter((each) => !found.includes(each)).map(({ path }) => path)
    if (own === undefined && service !== undefined && existsSync(service.file)) left.push(service.file)
    for (const path of left) terminal.err(`${path} stays, because a node with another HG_HOME may need it\n`)
    if (!isSure) {
      return terminal.err(
        found.length === 0 ? 'nothing is left to remove\n' : 'run `hg uninstall --yes` to remove all of this\n',
      )
    }
    if (own !== undefined) await removeService(own, context)
    await stopNode(context)
    const failures = found.flatMap(({ path }) => remove(path))
    // This fails while other nodes have files there.
    for (const folder of runtimeFolders(env, userId)) ifThere(() => rmdirSync(folder))
    if (failures.length > 0) throw commandFailed(failures.join('\n'), 'remove these by hand')
    terminal.err(`removed; to remove the package itself, ${removalHint(installedFolder(context))}\n`)
    terminal.err(
      'build directories that name `hgbuild` as their compiler launcher must then be configured without it\n',
    )
  },
}

/** Whether the service is installed, and with the same `HG_HOME` as this command has. */
function isServiceOf({ file, description }: ServicePlan, context: Context): boolean {
  const homeIn = (text: Buffer) => /\bHG_HOME[=<].*/.exec(text.toString())?.[0]
  const installed = ifThere(() => readFileSync(file))
  return installed !== undefined && homeIn(installed) === homeIn(description(nodeProgram([], context)))
}

function remove(path: string): readonly string[] {
  try {
    rmSync(path, { recursive: true, force: true, maxRetries: 3 })
    return []
  } catch (error) {
    return [messageOf(error)]
  }
}

/** Where the `.deb` puts the package. */
const DEBIAN_FOLDER = '/usr/lib/hybridgrid'

/** How to remove the package in `folder`, an absolute path that may be npm's link to a checkout. */
export function removalHint(folder: string): string {
  const real = (path: string) => ifThere(() => realpathSync.native(path)) ?? path
  if (real(folder) === DEBIAN_FOLDER) return 'run `sudo apt remove hybridgrid`'
  const modules = dirname(basename(folder) === '..' ? real(folder) : folder)
  if (basename(modules) !== 'node_modules' && basename(real(modules)) !== 'node_modules')
    return `delete the directory ${quoted(real(folder))}`
  const owner = basename(modules) === 'node_modules' ? real(dirname(modules)) : dirname(real(modules))
  if (existsSync(join(owner, 'package.json'))) return `run \`npm uninstall --prefix ${quoted(owner)} hybridgrid\``
  // Global packages are below `lib`, except on Windows.
  const prefix = basename(owner) === 'lib' ? dirname(owner) : owner
  return `run \`npm uninstall -g --prefix ${quoted(prefix)} hybridgrid\``
}

function quoted(path: string): string {
  if (process.platform === 'win32') return `"${path}"`
  return /^[\w/.@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
}
