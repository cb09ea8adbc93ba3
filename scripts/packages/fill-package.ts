import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, globSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MANUAL_FILES, readContents } from '../contents.ts'
import { licencesOfDependencies } from '../licences.ts'
import { buildNativePrograms } from '../native-programs.ts'
import { unpackedPackage } from './npm-package.ts'
import { nativeNotices, nativeTarget, type PackageTarget } from './package-targets.ts'

/** Makes a package for another kind of machine of what is built in `source`: as it is installed, with native programs and Node. */
export async function fillPackage(source: string, folder: string, target: PackageTarget): Promise<void> {
  const { name, version } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'))
  const dist = join(folder, 'dist')
  const isWindows = target.platform === 'win32'
  const { files = [] } = readContents(join(source, 'dist')) ?? {}
  for (const file of ['contents', ...files]) cpSync(join(source, 'dist', file), join(dist, file))
  writeFileSync(join(dist, 'licences.txt'), licencesOfDependencies(source, nativeNotices(target)))
  for (const file of globSync(MANUAL_FILES, { cwd: source })) cpSync(join(source, file), join(folder, file))
  cpSync(join(source, 'LICENSE'), join(folder, 'LICENSE'))
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify({ name, version, type: 'module' }, undefined, 2)}\n`)
  const failures: string[] = []
  await buildNativePrograms(source, dist, (line) => failures.push(line), nativeTarget(target))
  if (failures.length > 0) throw new Error(failures.join('\n'))
  const node = isWindows ? 'node.exe' : 'node'
  const unpacked = unpackedPackage(target.node)
  const place = join(folder, 'node_modules/node')
  cpSync(join(unpacked, 'bin', node), join(place, 'bin', node))
  chmodSync(join(place, 'bin', node), 0o755)
  if (target.node.name.endsWith(`-${process.platform}-${process.arch}`))
    compileBundlesWith(join(place, 'bin', node), dist)
  const licensed = target.nodeLicence ? unpackedPackage(target.nodeLicence, 'LICENSE') : unpacked
  cpSync(join(licensed, 'LICENSE'), join(place, 'LICENSE'))
  if (isWindows) {
    for (const program of ['hg.exe', 'hybridgrid.exe', 'hgbuild.exe'])
      cpSync(join(dist, 'launcher.exe'), join(folder, 'bin', program))
    for (const script of globSync('bin/shell-init.*', { cwd: source }))
      cpSync(join(source, script), join(folder, script))
  } else {
    cpSync(join(source, 'bin'), join(folder, 'bin'), { recursive: true })
    // Starting a shell would add half to the time of a cache hit.
    rmSync(join(folder, 'bin/hgbuild'))
    symlinkSync('../dist/launcher', join(folder, 'bin/hgbuild'))
    // `man` looks in share/man beside each directory of PATH.
    cpSync(join(source, 'dist/man'), join(folder, 'share/man/man1'), { recursive: true })
  }
}

/** Only the package's own Node can write its bytecode. A package for another platform uses Node's compile cache instead. */
function compileBundlesWith(node: string, dist: string): void {
  const program = 'import(process.argv[1]).then(({ compileBundles }) => compileBundles(process.argv[2]))'
  execFileSync(node, ['--eval', program, import.meta.resolve('../bundle-programs.ts'), dist])
}
