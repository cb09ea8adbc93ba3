import { basename, dirname, join } from 'node:path'
import { disk } from '../inputs/reads.ts'

/** The settings with which ccache changes a call's paths or its compiler, and their variables (ccache(1)). */
const CHANGING_SETTINGS = {
  base_dir: ['CCACHE_BASEDIR'],
  compiler: ['CCACHE_COMPILER', 'CCACHE_CC'],
  path: ['CCACHE_PATH'],
} as const

/** If `compiler` is a link to ccache, a setting by which its results may differ from those of the compiler behind it. */
export function changingCcacheSetting(compiler: string, env: ReadonlyMap<string, string>): string | undefined {
  const ccache = disk.realPath(compiler) ?? ''
  if (basename(ccache, '.exe') !== 'ccache') return undefined
  const textOf = (file: string | undefined) => (file && disk.read(file)?.toString()) ?? ''
  const inFolder = (folder: string | undefined, ...below: string[]) => folder && join(folder, ...below, 'ccache.conf')
  const prefix = dirname(dirname(ccache))
  // Homebrew's ccache is in PREFIX/Cellar/ccache/VERSION.
  const ofSystem = ['/', prefix, prefix.replace(/\/Cellar\/.*/, '')].map((folder) => textOf(inFolder(folder, 'etc')))
  const home = env.get('HOME')
  const ofUser = [
    env.get('CCACHE_CONFIGPATH'),
    inFolder(env.get('CCACHE_DIR')),
    inFolder(valueIn(ofSystem, 'cache_dir')),
    inFolder(env.get('XDG_CONFIG_HOME'), 'ccache'),
    ...['.ccache', '.config/ccache', 'Library/Preferences/ccache'].map((folder) => inFolder(home, folder)),
  ]
  const texts = [...ofSystem, ...ofUser.map(textOf)]
  const isSet = ([name, variables]: [string, readonly string[]]) =>
    variables.some((variable) => env.get(variable)) || valueIn(texts, name) !== undefined
  return Object.entries(CHANGING_SETTINGS).find(isSet)?.[0]
}

function valueIn(texts: readonly string[], name: string): string | undefined {
  return new RegExp(`^[ \\t]*${name}[ \\t]*=[ \\t]*(\\S.*)`, 'm').exec(texts.join('\n'))?.[1]?.trim()
}
