import { renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ifThere } from '../../../base/files/if-there.ts'
import { makeFolder } from '../../../base/files/make-folder.ts'
import type { RunChanges, Steps } from '../../../contract/local-run.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { disk } from '../../../inputs/reads.ts'
import type { NvccComponents, ScannedCall } from '../scan-call.ts'
import { RunningCall } from './running-call.ts'
import { StepMemory } from './step-memory.ts'

export interface StepRedirectionInit {
  readonly launcherPath: string | undefined
  readonly stateDirectory: string
}

const ENV_PROGRAM = '/usr/bin/env'
/** A step's launcher takes this for its compiler. Its name selects this tool, and without a node it runs the step. */
const SCRIPT = { path: 'steps/nvcc', text: '#!/bin/sh\nexec "$@"\n' }

/** Has the slow steps of nvcc call the launcher (redirect.c). */
export class StepRedirection {
  readonly #components: NvccComponents
  readonly #launcherPath: string | undefined
  readonly #script: string
  readonly #memory: StepMemory

  constructor(components: NvccComponents, { launcherPath, stateDirectory }: StepRedirectionInit) {
    this.#components = components
    this.#launcherPath = launcherPath
    this.#memory = new StepMemory(components)
    this.#script = join(stateDirectory, SCRIPT.path)
  }

  isStep({ hello }: Call): boolean {
    return hello.compiler === this.#script
  }

  /** Undefined if neither a peer nor the cache could help, so that nvcc runs just as it was called. */
  begin(call: Call, scanned: ScannedCall, steps: Steps): RunChanges | undefined {
    const { peers, privacy } = this.#components
    const { hello, env, options } = call
    const launcherPath = this.#launcherPath
    if (launcherPath === undefined || options.verify || env.has('LD_PRELOAD')) return undefined
    const hasPeers = peers().some(({ announcement }) => announcement.takesTrees)
    if (!(hasPeers || options.cache) || privacy.ofJob({ call })) return undefined
    const library = join(dirname(launcherPath), 'cuda-steps.so')
    // LD_PRELOAD splits at spaces and colons, and expands `$`. `env` would take a path with `=` for a variable.
    if (/[\s:$]/.test(library) || hello.compiler.includes('=')) return undefined
    if (!disk.exists(library) || !disk.exists(ENV_PROGRAM) || !this.#hasScript()) return undefined
    const running = new RunningCall(this.#components, this.#memory, { call, scanned, slot: steps.slot })
    const { files, links } = scanned.shipment.tree
    const origins = [...files, ...links, ...scanned.command.optionsFiles].map(({ path }) => path)
    const variables = [
      `LD_PRELOAD=${library}`,
      `HG_NVCC_LAUNCHER=${launcherPath}`,
      `HG_NVCC_SCRIPT=${this.#script}`,
      steps.accept({ origins, serve: (inner, run) => running.serve(inner, run) }),
    ]
    return {
      command: (argv) => [ENV_PROGRAM, ...variables, hello.compiler, ...argv.slice(1)],
      start: (request, start) => running.run(request, start),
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
