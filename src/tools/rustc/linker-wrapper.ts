import { basename } from 'node:path'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { Reads } from '../../inputs/reads.ts'
import { directoriesWith, isBinary } from '../../toolchain/toolchain-driver.ts'
import type { RustcCommand } from './rustc-command.ts'
import { hasOwnPrefix } from './variables.ts'

/**
 * Finds a script that stands in for a link's driver or linker. Its result could not be stored, and it may do things that
 * fail under the observer, such as tracing the real linker.
 */
export function findLinkerWrapper(files: Reads, call: Call, command: RustcCommand): string | undefined {
  return driverAndLinker(files, call, command).find((path) => path !== undefined && !isBinary(path))
}

/** If the driver is a link to ccache, the changes to the environment with which that passes a link on without counting it. */
export function bypassingCcache(files: Reads, call: Call, command: RustcCommand): readonly string[] {
  const [driver] = command.links ? driverAndLinker(files, call, command) : []
  if (driver === undefined || basename(files.realPath(driver) ?? '') !== 'ccache') return []
  return ['CCACHE_DISABLE=1', ...(hasOwnPrefix(call.env) ? ['CCACHE_PREFIX'] : [])]
}

function driverAndLinker(
  files: Reads,
  { hello: { cwd }, env }: Call,
  { options }: RustcCommand,
): readonly (string | undefined)[] {
  const driver = options.findLast(({ name }) => name === '-Clinker')?.value ?? 'cc'
  const args = options.flatMap(({ name, value }) => (name.startsWith('-Clink-arg') ? value.split(' ') : []))
  const valuesOf = (prefix: string) => args.flatMap((arg) => (arg.startsWith(prefix) ? arg.slice(prefix.length) : []))
  const chosen = valuesOf('-fuse-ld=').map((name) => (name.includes('/') ? name : `ld.${name}`))
  const linker = valuesOf('--ld-path=').at(-1) ?? chosen.at(-1) ?? 'ld'
  const locate = (name: string, folders: readonly string[]) => {
    const searched = () => [...folders, ...directoriesWith(name, env, cwd)].map((folder) => `${folder}/${name}`)
    return (name.includes('/') ? [name] : searched())
      .map((path) => inFolder(cwd, path))
      .find((path) => files.exists(path))
  }
  return [locate(driver, []), locate(linker, valuesOf('-B'))]
}
