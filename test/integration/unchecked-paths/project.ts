import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import { mustRun, runCommand } from '../../lab/command.ts'
import { type TracedFile, tracedFiles, withoutLinks } from '../oracle/traced-files.ts'
import { FILES, type Subject } from './subjects.ts'

export interface Outcome {
  readonly exitCode: number | undefined
  readonly stdout: string
  readonly stderr: string
  /** Their digests, by name. */
  readonly outputs: Readonly<Record<string, string>>
}

/** The paths that a call touches, in order. A symlink appears beside its target. */
export type Trace = ReadonlyMap<string, TracedFile['use']>

export const ENVIRONMENT = { PATH: '/usr/local/bin:/usr/bin', LC_ALL: 'C' } as const

/** A subject in its own directory. */
export class Project {
  readonly subject: Subject
  readonly cwd: string
  readonly #out: string
  readonly #temporary: string
  readonly #argv: readonly string[]
  readonly #env: Readonly<Record<string, string>>

  constructor(root: string, subject: Subject) {
    this.subject = subject
    this.cwd = join(root, 'projects', subject.name)
    this.#out = join(this.cwd, 'out')
    this.#temporary = join(root, 'tmp')
    this.#env = { ...ENVIRONMENT, HOME: join(root, 'home'), TMPDIR: this.#temporary, ...subject.env }
    const [program = '', ...args] = subject.command.split(' ').map((word) => word.replace('$PWD', this.cwd))
    // A launcher starts a program by its path, and the loader's messages show that.
    this.#argv = [resolve('/usr/bin', program), ...args]
  }

  /** Without it, there is no plain call to compare with. */
  get hasProgram(): boolean {
    return existsSync(this.#argv[0] ?? '')
  }

  async create(): Promise<void> {
    for (const directory of [this.#out, this.#temporary]) mkdirSync(directory, { recursive: true })
    for (const [name, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(this.cwd, name)), { recursive: true })
      writeFileSync(join(this.cwd, name), text)
    }
    if (this.subject.prepare) await mustRun(['sh', '-ec', this.subject.prepare], { cwd: this.cwd, env: this.#env })
  }

  /** Without a prefix, this is the plain call. */
  async run(prefix: readonly string[] = [], variables: Readonly<Record<string, string>> = {}): Promise<Outcome> {
    const options = { cwd: this.cwd, env: { ...this.#env, ...variables } }
    const { exitCode, stdout, stderr } = await runCommand([...prefix, ...this.#argv], options)
    if (exitCode === 0 && this.subject.normalize) await runCommand(['sh', '-c', this.subject.normalize], options)
    const temporaryName = new RegExp(`${this.#temporary}/[\\w/-]+|/rustc\\w{6}/`, 'g')
    return { exitCode, stdout, stderr: stderr.replace(temporaryName, 'TEMPORARY'), outputs: this.#takeOutputs() }
  }

  /** Traces the plain call. Empty if it fails. */
  async trace(): Promise<Trace> {
    const { cwd } = this
    const files = await tracedFiles(this.#argv, { cwd, env: this.#env, log: join(this.#temporary, 'trace') })
    this.#takeOutputs()
    const trace = new Map<string, TracedFile['use']>()
    for (const { path, given, use } of files ?? []) {
      if ([this.#out, this.#temporary].some((own) => isWithin(path, own)) || given.startsWith('/proc/')) continue
      for (const each of [entryOf(isAbsolute(given) ? given : `${cwd}/${given}`), path])
        if (use !== 'probed' || !trace.has(each)) trace.set(each, use)
    }
    return trace
  }

  #takeOutputs(): Outcome['outputs'] {
    const outputs: Record<string, string> = {}
    for (const name of readdirSync(this.#out)) {
      outputs[name] = sha256(readFileSync(join(this.#out, name))).slice(0, 16)
      rmSync(join(this.#out, name))
    }
    return outputs
  }
}

/** Like `withoutLinks`, but a symlink at the end stays. */
export function entryOf(path: string): string {
  const [real, entry] = [withoutLinks(path), join(withoutLinks(dirname(path)), basename(path))]
  return withoutLinks(entry) === real ? entry : real
}

export function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`)
}
