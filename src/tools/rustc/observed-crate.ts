import { type ListedInput, namesAmong } from '../shared/input-lists.ts'
import type { ObservedCommand } from '../shared/observed/observed-command.ts'
import { movedPath } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, outputPaths } from './crate.ts'
import { PLACEHOLDER, splitRemapping, withFolders, withPlaceholders } from './crate-folders.ts'
import { FORMAT_OPTIONS, isLinkerName } from './rustc-command.ts'
import { sourceMarker } from './rustc-identity.ts'
import { keyedVariables } from './variables.ts'

/** Change it when the rules for a crate's inputs change. */
const REVISION = 'crate 6'
/** The values of these are not part of a crate's hash. */
const LOCATIONS: readonly string[] = ['--out-dir', '--extern', '-L']
const NAMED_PLACEHOLDER = new RegExp(`${PLACEHOLDER}(\\w+)`, 'g')

/** A crate's compile as an observed command. It has such a key even where nothing observes it. */
export function observedCrate(components: RustcComponents, crate: Crate): ObservedCommand {
  const { call, cwd, command, toolchain, files, folders, processor } = crate
  return {
    call: { ...call, hello: { ...call.hello, cwd } },
    toolchain,
    source: command.source,
    outputs: outputPaths(command),
    directories: [...command.nativeFolders, call.env.get('OUT_DIR') ?? '.'],
    files,
    facts: [REVISION, processor],
    relocation: {
      keyed: {
        compiler: keyedLocation(components, crate),
        cwd: movedPath(cwd, folders.remapped),
        args: keyedArguments(crate),
        env: keyedEnvironment(crate).toSorted(),
      },
      names: command.outputs,
      stored: (text) => withPlaceholders(folders, text) as typeof text,
      restored: (text) => withFolders(folders, text) as typeof text,
      shown: (path) => withPlaceholders(folders, path).replace(NAMED_PLACEHOLDER, '($1)'),
    },
    originsOf: (inputs) => originsOf(crate, inputs),
    mayStart: isLinkerName,
    isPublic: () => true, // A result that may hold a secret is not stored at all.
  }
}

/** The paths whose privacy a crate with these inputs inherits. */
export function originsOf({ origins }: Pick<Crate, 'origins'>, inputs: readonly ListedInput[]): readonly string[] {
  return [...origins, ...namesAmong(inputs, 'file', 'place', 'names', 'entries')]
}

export function keyedArguments({ command, folders }: Crate): readonly string[] {
  return command.options.flatMap(({ name, value, args }) => {
    if (FORMAT_OPTIONS.includes(name)) return []
    if (LOCATIONS.includes(name)) return [name, withPlaceholders(folders, value)]
    if (name === '') return movedPath(value, folders.remapped)
    if (name !== '--remap-path-prefix') return args
    const [from, to] = splitRemapping(value)
    return [name, movedPath(from, folders.remapped), to]
  })
}

export function keyedEnvironment({ call, command, folders, unusedLibraryFolders }: Crate): string[] {
  const searched = call.env.get('LD_LIBRARY_PATH')?.split(':')
  const used = searched?.filter((folder) => !unusedLibraryFolders.has(folder))
  const libraryPath = `LD_LIBRARY_PATH=${used?.map((folder) => withPlaceholders(folders, folder)).join(':')}`
  return keyedVariables(call.env, command).map((each) => (each.startsWith('LD_LIBRARY_PATH=') ? libraryPath : each))
}

/** Where the toolchain is, as far as that matters. Outputs name the standard library's source if that is installed. */
function keyedLocation({ toolchains }: RustcComponents, { toolchain, folders }: Crate): string {
  const source = sourceMarker(toolchain.driver)
  return movedPath(source, toolchains.partsOf(toolchain).includes(source) ? folders.remapped : folders.all)
}
