import { asBuffer } from '../base/data/bytes.ts'
import { inFolder } from '../base/paths/file-name.ts'

// Each record of the observer's log is two letters and a text, ended by NUL. Mirrored in observer/system-calls.c.

const KINDS = {
  o: 'open',
  s: 'look-up',
  w: 'write',
  m: 'make-folder',
  x: 'execute',
  c: 'other-call',
  r: 'routine-call',
} as const
const FOUND = { f: 'file', d: 'folder', '?': 'other', '-': 'nothing' } as const
const IMPORT = 'i'
const REMAINING = 'k'
const HINDERED = '\0h-\0'
const END = '\0e-\0'
const REPORT = /^\/dev\/null\/(\w+)\/([^/]*)\/(.*)$/s

/** A link of a large program takes some 100,000 records. */
export const LOG_MAX_BYTES = 64 * 1024 * 1024

/** A system call of the observed program or one of its descendants. */
export interface Access {
  readonly kind: (typeof KINDS)[keyof typeof KINDS]
  /** What was at the path before the call. */
  readonly found: (typeof FOUND)[keyof typeof FOUND]
  /** For a call without a path, the number of the call. */
  readonly path: string
}

/** What observer/library-calls.c says about a library. */
export interface Report {
  readonly topic: string
  readonly library: string
  readonly detail: string
  /** The index of the access that follows it. */
  readonly next: number
}

export interface ObserverLog {
  readonly accesses: readonly Access[]
  readonly reports: readonly Report[]
  /** The trapped imports that macros have used. `environ` is listed for each use. */
  readonly usedImports: readonly string[]
  /** The written paths that still existed at the end. Only a log without repeated records has them. */
  readonly remaining: readonly string[]
  /** Whether a process has tried to trace another one or to gain privileges, which tracing prevents. */
  readonly isHindered: boolean
  /** Whether the program has ended, nothing is missing, and all paths are UTF-8. */
  readonly isComplete: boolean
}

/** Reads the whole records of a log, which may still be growing. */
export function parseLog(bytes: Uint8Array, cwd: string): ObserverLog {
  const log = asBuffer(bytes).toString()
  const accesses: Access[] = []
  const reports: Report[] = []
  const usedImports: string[] = []
  const remaining: string[] = []
  for (const record of log.split('\0').slice(0, -1)) {
    const [kind, found, text] = [named(KINDS, record.charAt(0)), named(FOUND, record.charAt(1)), record.slice(2)]
    const [, topic, library = '', detail = ''] = REPORT.exec(text) ?? []
    if (record.startsWith(IMPORT)) usedImports.push(text)
    else if (record.startsWith(REMAINING)) remaining.push(inFolder(cwd, text))
    else if (topic !== undefined) reports.push({ topic, library, detail, next: accesses.length })
    else if (kind && found) accesses.push({ kind, found, path: hasPath({ kind }) ? inFolder(cwd, text) : text })
  }
  const isComplete = log.endsWith(END) && !log.includes('\ufffd')
  return { accesses, reports, usedImports, remaining, isHindered: log.includes(HINDERED), isComplete }
}

/** A routine call is one that any compiler makes, such as waiting for a child. */
export function hasPath({ kind }: Pick<Access, 'kind'>): boolean {
  return kind !== 'other-call' && kind !== 'routine-call'
}

/** A complete log without reports. */
export function encodeLog({ accesses, remaining }: Pick<ObserverLog, 'accesses' | 'remaining'>): Uint8Array {
  const letterOf = new Map([...Object.entries(KINDS), ...Object.entries(FOUND)].map(([letter, name]) => [name, letter]))
  const records = accesses.map(({ kind, found, path }) => `${letterOf.get(kind)}${letterOf.get(found)}${path}`)
  return Buffer.from([...records, ...remaining.map((path) => `${REMAINING}-${path}`)].join('\0') + END)
}

/** Whether a path leads to one of the kernel's files, whose contents depend on who asks. */
export function isOfKernel(path: string): boolean {
  return /^\/(?:proc|sys|dev(?!\/shm))(?:\/|$)/.test(path)
}

function named<Name>(names: Readonly<Record<string, Name>>, letter: string): Name | undefined {
  return names[letter]
}
