import { extname, join } from 'node:path'
import type { Options, Tinypool } from 'tinypool'

/** The path of a module beside the calling one. scripts/bundle-programs.ts puts its bundle beside the caller's bundle. */
export function moduleBeside({ dirname, filename }: ImportMeta, name: string): string {
  return join(dirname, `${name}${extname(filename) === '.ts' ? '.ts' : '.js'}`)
}

/** Runs the functions that a module exports in other threads. These start on demand, and do not keep the process alive. */
export class ThreadPool<Tasks extends Record<keyof Tasks, (task: never) => unknown>> {
  readonly #options: Options
  #pool: Promise<Tinypool> | undefined

  constructor(options: Options & { readonly filename: string }) {
    // Node crashes when it copies a variable into a thread and the name is empty or not UTF-8. No task reads any.
    this.#options = { minThreads: 0, env: {}, ...options }
  }

  async run<Name extends keyof Tasks & string>(
    name: Name,
    task: Parameters<Tasks[Name]>[0],
  ): Promise<Awaited<ReturnType<Tasks[Name]>>> {
    // An error outside a task means that a thread could not start, so the waiting tasks would never run.
    this.#pool ??= import('tinypool').then(({ Tinypool }) => new Tinypool(this.#options).on('error', () => this.stop()))
    return (await this.#pool).run(task, { name })
  }

  /** Ends the threads, and rejects their tasks. */
  stop(): void {
    this.#pool?.then(destroy).catch(() => undefined) // They have ended already.
    this.#pool = undefined
  }
}

/** tinypool 2.2.0 waits for its threads with `events.once`, which calls a method that they lack if one fails meanwhile. */
function destroy(pool: Tinypool): Promise<void> {
  for (const thread of pool.threads) Object.assign(thread, { removeListener: () => undefined })
  return pool.destroy()
}
