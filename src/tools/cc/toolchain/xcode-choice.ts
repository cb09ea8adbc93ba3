import { posix } from 'node:path'

/**
 * Where Apple's shims look for the developer directory, in order: the symlinks that `xcode-select --switch` creates
 * (newer systems use the first), then Xcode, then the command line tools.
 */
const DEVELOPER_FOLDERS = [
  '/var/select/developer_dir',
  '/var/db/xcode_select_link',
  '/Applications/Xcode.app/Contents/Developer',
  '/Applications/Xcode-beta.app/Contents/Developer',
  '/Library/Developer/CommandLineTools',
]
const CLANG_PATHS = ['usr/bin/clang', 'Toolchains/XcodeDefault.xctoolchain/usr/bin/clang']

/**
 * The compilers that Apple's `/usr/bin/clang` shim may run. If one is added, removed or modified, the toolchain changes
 * even though the shim does not.
 */
export function xcodeChoice(driver: string, platform: NodeJS.Platform = process.platform): readonly string[] {
  if (platform !== 'darwin' || posix.dirname(driver) !== '/usr/bin') return []
  return DEVELOPER_FOLDERS.flatMap((folder) => CLANG_PATHS.map((path) => posix.join(folder, path)))
}

/** Whether the environment selects a different Xcode toolchain for this call. See xcrun(1). */
export function choosesXcode(env: ReadonlyMap<string, string>, platform: NodeJS.Platform = process.platform): boolean {
  return platform === 'darwin' && env.has('TOOLCHAINS')
}
