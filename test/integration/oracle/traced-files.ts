import { execFile, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'

export const NO_STRACE =
  spawnSync('strace', ['-qq', '-o', '/dev/null', 'true']).status !== 0 && 'strace does not work here'

/** A path that a program, or one of its children, has opened or looked for. */
export interface TracedFile {
  /** Absolute, without links as far as it exists. */
  readonly path: string
  /** As the program has named it. */
  readonly given: string
  /** `missed` if opening it failed; `probed` if it was only looked at, be it there or not. */
  readonly use: 'read' | 'listed' | 'missed' | 'probed'
}

export interface TracedCall {
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
  /** A file for the trace. */
  readonly log: string
}

/** Runs a command under strace. Undefined if it fails. What it creates itself is left out. */
export async function tracedFiles(
  argv: readonly string[],
  { cwd, env, log }: TracedCall,
): Promise<readonly TracedFile[] | undefined> {
  const strace = ['-f', '--seccomp-bpf', '-qq', '-xx', '-s', '4096', '-e', 'trace=%file', '-o', log]
  const succeeded = await new Promise((resolve) => {
    execFile('strace', [...strace, ...argv], { cwd, env }, (error) => resolve(error === null)).stdin?.end()
  })
  const real = new Map<string, string>()
  const calls = [...readFileSync(log, 'latin1').matchAll(SYSTEM_CALL)].flatMap(([, name = '', hex = '', rest = '']) => {
    const path = Buffer.from(hex.replaceAll('\\x', ''), 'hex').toString()
    if (!real.has(path)) real.set(path, withoutLinks(isAbsolute(path) ? path : `${cwd}/${path}`))
    return { name, rest, given: path, path: real.get(path) ?? path }
  })
  rmSync(log)
  const created = new Set(calls.filter(({ rest }) => rest.includes('O_CREAT')).map(({ path }) => path))
  const used = calls
    .filter(({ path }) => !created.has(path))
    .map((call) => ({ path: call.path, given: call.given, use: useOf(call) }))
  return succeeded ? used : undefined
}

/** `123 openat(AT_FDCWD, "\x2f\x61", O_RDONLY) = 3` */
const SYSTEM_CALL = /^\d+ +(\w+)\((?:AT_FDCWD, )?"((?:\\x\w\w)+)"(.*)$/gm

function useOf({ name, rest }: { readonly name: string; readonly rest: string }): TracedFile['use'] {
  if (!/^(?:open|exec)/.test(name)) return 'probed'
  if (rest.includes('O_DIRECTORY')) return 'listed'
  return rest.includes(' = -1 ') ? 'missed' : 'read'
}

/** The real path of as much of an absolute path as exists, and the rest up to a `..`, which cannot leave a missing directory. */
export function withoutLinks(path: string): string {
  if (path.startsWith('/proc/')) return path
  if (existsSync(path)) return realpathSync.native(path)
  const up = [...path.matchAll(/\/\.\.(?=\/|$)/g)].find(({ index }) => !existsSync(path.slice(0, index) || '/'))
  return up ? withoutLinks(path.slice(0, up.index)) : join(withoutLinks(dirname(path)), basename(path))
}
