import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { buildNativePrograms } from '../../scripts/native-programs.ts'
import { keepFolder } from '../../scripts/packages/keep-folder.ts'
import { mustRun } from '../../test/lab/command.ts'
import { cacheFolder } from '../../test/lan/builds/debian-source.ts'

/** The replay mounts its data over this directory, which sandboxes show and no build needs. */
export const DATA = '/usr/lib/apt'

const NATIVE = join(import.meta.dirname, 'native')
const WRAPPED = ['wait4', 'getrusage', 'posix_spawnp', 'sched_getaffinity']
const RELINKED = ['launcher', 'sandbox']

/** Builds the programs in native/, and returns their directory. They are kept, so that nodes recognize the compiler. */
export function standIns(): Promise<string> {
  return builtOnce([], async (folder) => {
    const build = (name: string, ...flags: string[]) =>
      mustRun(['gcc', '-O1', ...flags, join(NATIVE, `${name}.c`), '-o', join(folder, name)])
    for (const name of ['compiler', 'assembler', 'watch-opens']) await build(name, '-static')
    await build('no-sleep', '-shared', '-fPIC')
  })
}

/** Links a checkout's unchanged launcher and sandbox with native/system-calls.c, and returns their directory. */
export function relinkedPrograms(checkout: string): Promise<string> {
  const originals = RELINKED.map((name) => join(checkout, 'dist', name))
  return builtOnce(originals, async (folder) => {
    const program = [['gcc', join(NATIVE, 'system-calls.c'), ...WRAPPED.map((name) => `-Wl,--wrap=${name}`)]]
    const scripts: { buildNativePrograms: typeof buildNativePrograms } = await import(
      join(checkout, 'scripts/native-programs.ts')
    )
    const fail = (line: string) => {
      throw new Error(line)
    }
    await scripts.buildNativePrograms(checkout, folder, fail, {
      platform: 'linux',
      compilers: { program, library: [] },
    })
  })
}

async function builtOnce(inputs: readonly string[], build: (folder: string) => Promise<void>): Promise<string> {
  const contents = [...globSync(join(NATIVE, '*')).sort(), ...inputs].map((file) => readFileSync(file))
  const folder = join(cacheFolder(), 'replay', hash('sha1', Buffer.concat(contents)))
  if (existsSync(folder)) return folder
  mkdirSync(join(folder, '..'), { recursive: true })
  const fresh = mkdtempSync(folder)
  await build(fresh)
  keepFolder(fresh, folder)
  return folder
}

/** Puts the stand-ins and the relinked programs in place of the real ones, in this mount namespace. */
export function mountStandIns(folders: Readonly<Record<'standIns' | 'relinked' | 'checkout', string>>): void {
  const gccFile = (option: string) => execFileSync('g++', [option], { encoding: 'utf8' }).trim()
  const real = {
    cc1plus: gccFile('-print-prog-name=cc1plus'),
    as: '/usr/bin/as',
    filler: gccFile('-print-file-name=libstdc++.a'),
  }
  for (const [name, file] of Object.entries(real)) {
    writeFileSync(join(DATA, name), '')
    mount('--bind', file, join(DATA, name))
  }
  mount('--bind', join(folders.standIns, 'compiler'), real.cc1plus)
  mount('--bind', join(folders.standIns, 'assembler'), real.as)
  for (const name of RELINKED) mount('--bind', join(folders.relinked, name), join(folders.checkout, 'dist', name))
}

const COMPILER_NAME = /\/(clang(\+\+|-tidy)?|rustc|(.*-)?(gcc|[gc]\+\+))(-[\d.]+|-posix|-win32)*$/

/** Saves every node the time to check compilers that the replay does not use. */
export function hideOtherCompilers(): void {
  const compilers = globSync('/usr/{,local/}bin/*').filter((file) => COMPILER_NAME.test(file) && existsSync(file))
  const hidden = new Set([...compilers, ...globSync('/root/.conda/environments.txt')].map((file) => realpathSync(file)))
  for (const name of ['gcc', 'g++']) hidden.delete(realpathSync(`/usr/bin/${name}`))
  for (const file of hidden) mount('--bind', '/dev/null', file)
}

export function mount(...args: readonly string[]): void {
  execFileSync('mount', args)
}
