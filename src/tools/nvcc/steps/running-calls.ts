import { renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ifThere } from '../../../base/files/if-there.ts'
import { makeFolder } from '../../../base/files/make-folder.ts'
import type { PreparedRun } from '../../../contract/action.ts'
import type { Split } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { disk } from '../../../inputs/reads.ts'
import type { NvccComponents } from '../scan-call.ts'
import { RunningCall, type RunningCallInit } from './running-call.ts'
import { StepMemory } from './step-memory.ts'

export interface RunningCallsInit {
  readonly launcherPath: string | undefined
  readonly stateDirectory: string
}

/** Tells which call a step belongs to. */
const CALL_VARIABLE = 'HG_NVCC_CALL'
const ENV_PROGRAM = '/usr/bin/env'
/** A step's launcher takes this for its compiler. Its name selects this tool, and without a node it runs the step. */
const SCRIPT = { path: 'steps/nvcc', text: '#!/bin/sh\nexec "$@"\n' }

/** Has the slow steps of nvcc call the launcher (redirect.c), and finds the call that each belongs to. */
export class RunningCalls {
  readonly #components: NvccComponents
  readonly #launcherPath: string | undefined
  readonly #script: string
  readonly #memory: StepMemory
  readonly #running = new Map<string, RunningCall>()

  constructor(components: NvccComponents, { launcherPath, stateDirectory }: RunningCallsInit) {
    this.#components = components
    this.#launcherPath = launcherPath
    this.#memory = new StepMemory(components)
    this.#script = join(stateDirectory, SCRIPT.path)
  }

  isStep({ hello }: Call): boolean {
    return hello.compiler === this.#script
  }

  /** A step's call may be unknown: the node was restarted, or nvcc was killed. */
  readonly ofSteps: Split = {
    logsParts: true,
    serve: async (inner, run) => {
      const { launcher, hello, env } = inner
      const running = this.#running.get(env.get(CALL_VARIABLE) ?? '')
      await (running?.serve(inner, run) ?? launcher.become([hello.compiler, ...hello.args]))
      return true
    },
  }

  /** Undefined if neither a peer nor the cache could help, so that nvcc runs just as it was called. */
  begin(init: RunningCallInit): Required<PreparedRun> | undefined {
    const { peers, privacy, random } = this.#components
    const { call } = init
    const { hello, env, options } = call
    const launcherPath = this.#launcherPath
    if (launcherPath === undefined || options.verify || env.has('LD_PRELOAD')) return undefined
    const hasPeers = peers().some(({ announcement }) => announcement.takesTrees)
    if (!(hasPeers || options.cache) || privacy.ofJob({ call })) return undefined
    const library = join(dirname(launcherPath), 'cuda-steps.so')
    // LD_PRELOAD splits at spaces and colons, and expands `$`. `env` would take a path with `=` for a variable.
    if (/[\s:$]/.test(library) || hello.compiler.includes('=')) return undefined
    if (!disk.exists(library) || !disk.exists(ENV_PROGRAM) || !this.#hasScript()) return undefined
    const id = random.hex(8)
    const running = new RunningCall(this.#components, this.#memory, init)
    this.#running.set(id, running)
    const variables = [
      `LD_PRELOAD=${library}`,
      `HG_NVCC_LAUNCHER=${launcherPath}`,
      `HG_NVCC_SCRIPT=${this.#script}`,
      `${CALL_VARIABLE}=${id}`,
    ]
    return {
      command: (argv) => [ENV_PROGRAM, ...variables, ...argv],
      run: (request) => running.run(request),
      end: async () => void this.#running.delete(id),
    }
  }

  #hasScript(): boolean {
    const isWritten = () => disk.read(this.#script)?.toString() === SCRIPT.text
    if (isWritten()) return true
    ifThere(() => {
      makeFolder(dirname(this.#script))
      writeFileSync(`${this.#script}.new`, SCRIPT.text, { mode: 0o755 })
      renameSync(`${this.#script}.new`, this.#script)
    })
    return isWritten()
  }
}
