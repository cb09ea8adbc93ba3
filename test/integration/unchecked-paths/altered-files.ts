import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import type { Entry } from './change.ts'

/** As a program it prints something, and most other readers complain of it. */
const UNEXPECTED = '#!/bin/sh\necho altered >&2\n'

/** Formats whose readers ignore what they do not understand, or in which a valid file is easy to write. */
const TEXTS: readonly (readonly [RegExp, string])[] = [
  [/[-_](?:release|version)$/, 'Fedora release 40\nID=alpine\nDISTRIB_CODENAME=noble\n'],
  [/\.cfg$/, '-fstack-protector-all\n'],
  [/\/specs$/, '*cc1:\n+ -fstack-protector-all\n\n*asm:\n+ --defsym altered=1\n\n*link:\n+ --defsym linked=1\n\n'],
  [/\/compile_flags\.txt$/, '-xc\n'],
]

const twins = new Map<string, Entry>()

/** Contents for a path of which only the name is known. */
export function inventedFile(path: string): Entry {
  return { kind: 'file', bytes: TEXTS.find(([pattern]) => pattern.test(path))?.[1] ?? UNEXPECTED }
}

/** A file that works like `path` but leaves a mark in the result. A broken one would be easier to notice. */
export function alteredTwin(path: string): Entry {
  return twins.getOrInsertComputed(path, () => {
    const bytes = TEXTS.some(([pattern]) => pattern.test(path)) ? undefined : alter(path, readFileSync(path))
    return bytes === undefined ? inventedFile(path) : { kind: 'file', bytes }
  })
}

function alter(path: string, bytes: Buffer): Buffer | string | undefined {
  const isElf = bytes.toString('latin1', 1, 4) === 'ELF'
  const copy = () => {
    const to = join(mkdtempSync(join(tmpdir(), 'twin-')), basename(path))
    writeFileSync(to, bytes, { mode: 0o755 })
    return to
  }
  if (/\.(?:a|so[.\d]*)$/.test(path)) return `INPUT(${copy()})\naltered = 1;\n`
  if (isElf && path.endsWith('.o')) {
    const object = copy()
    execFileSync('objcopy', ['--add-section', `.altered=${import.meta.filename}`, object])
    return readFileSync(object)
  }
  if (isElf && statSync(path).mode & 0o100) return `${UNEXPECTED}exec ${copy()} "$@"\n`
  if (bytes.includes(0)) return undefined
  if (/\.(?:sh|conf)$/.test(path)) return `${bytes}\n${UNEXPECTED}`
  return `${bytes}\n${path.endsWith('.rs') ? 'pub fn altered() {}' : '#warning altered'}\n`
}
