import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { keepFolder } from '../../scripts/packages/keep-folder.ts'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { ZIG_FOR_WINDOWS } from '../../scripts/packages/package-targets.ts'
import { run } from '../../scripts/packages/run.ts'
import { zig } from '../../scripts/packages/zig.ts'
import { debianSource } from '../lan/builds/debian-source.ts'

const VERSION = '4.3'

/** Headers that have other names in its source, as its own script for Windows copies them. */
const HEADERS = { 'src/config.h.W32': 'config.h', 'lib/glob.in.h': 'glob.h', 'lib/fnmatch.in.h': 'fnmatch.h' }

/** The folder of a GNU make that runs on Windows, for tests under Wine. Nobody packages one, so it is built, once. Throws where that cannot be done. */
export async function windowsMake(): Promise<string> {
  const folder = join(PACKAGES_CACHE, `make-for-windows-${VERSION}`)
  if (existsSync(folder)) return folder
  const source = await debianSource('make-dfsg', VERSION)
  const fresh = `${folder}.${process.pid}`
  const headers = `${fresh}-headers`
  for (const each of [fresh, headers]) mkdirSync(each, { recursive: true })
  try {
    for (const [from, to] of Object.entries(HEADERS)) copyFileSync(join(source, from), join(headers, to))
    const script = readFileSync(join(source, 'build_w32.bat'), 'latin1')
    const sources = [...script.matchAll(/^call :Compile (\S+)/gm)].map(([, name]) => `${name}.c`)
    const includes = [headers, 'src', 'src/w32/include', 'lib'].map((path) => `-I${path}`)
    const defines = ['-DWINDOWS32', '-DHAVE_CONFIG_H']
    const output = ['-s', '-static', '-luser32', '-ladvapi32', '-o', join(fresh, 'make.exe')]
    run([...zig(ZIG_FOR_WINDOWS), '-std=gnu99', '-O1', '-w', ...defines, ...includes, ...sources, ...output], source)
    keepFolder(fresh, folder)
    return folder
  } finally {
    for (const each of [fresh, headers]) rmSync(each, { recursive: true, force: true })
  }
}
