import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import { copyTree, debianSource } from './debian-source.ts'

/** What compilers of an arm64 machine make of lua there. */
export interface NativeObjects {
  /** The compiler, and the C library whose headers it read. */
  readonly versions: readonly string[]
  /** SHA-256 of each object, by its name. */
  readonly digests: Readonly<Record<string, string>>
}

export const COMPILERS = ['gcc', 'clang'] as const
export type Compiler = (typeof COMPILERS)[number]

/** Written by `node test/setup/write-arm64-objects.ts`: emulated, their own compilers take many minutes. */
export const RECORD = join(import.meta.dirname, 'arm64-objects.json')

export function recordedObjects(): Readonly<Record<Compiler, NativeObjects>> {
  return JSON.parse(readFileSync(RECORD, 'utf8'))
}

/** Puts lua's sources into the /home of a machine. Its folder is part of debug information. */
export async function bringLua(home: string): Promise<void> {
  await copyTree(await debianSource('lua5.4', '5.4'), join(home, 'lua'))
}

/** The command line that makes some objects there, or all. */
export function makeLua(compiler: Compiler, objects: readonly string[] = ['o']): string {
  const settings = [`CC='${compiler} -std=gnu99'`, 'SYSCFLAGS=-DLUA_USE_LINUX', 'MYCFLAGS=-g']
  return ['make', '-C', 'lua/src', ...settings, ...objects].join(' ')
}

/** The command that prints `versions`. */
export function askVersions(compiler: Compiler): string {
  return `for each in ${compiler} ldd; do $each --version | head -n 1; done`
}

/** Digests of the objects in the /home of a machine. */
export function objectsMade(home: string): Readonly<Record<string, string>> {
  const folder = join(home, 'lua/src')
  return Object.fromEntries(
    globSync('*.o', { cwd: folder })
      .sort()
      .map((name) => [name, sha256(readFileSync(join(folder, name)))]),
  )
}
