import { renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { LocalReason } from '../../../action/local-reason.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { makeFolder } from '../../../base/files/make-folder.ts'
import type { RunChanges, RunLocally, Steps } from '../../../contract/local-run.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { disk } from '../../../inputs/reads.ts'
import { hostSourcesAmong, type NvccCommand } from '../nvcc-command.ts'
import { readArguments } from '../options.ts'
import type { NvccComponents, ScannedCall } from '../scan-call.ts'
import { hostSourceServer } from './host-sources.ts'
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
  readonly #library: string
  readonly #script: string
  readonly #memory: StepMemory

  constructor(components: NvccComponents, { launcherPath, stateDirectory }: StepRedirectionInit) {
    this.#components = components
    this.#launcherPath = launcherPath
    this.#library = join(dirname(launcherPath ?? ''), 'cuda-steps.so')
    this.#memory = new StepMemory(components)
    this.#script = join(stateDirectory, SCRIPT.path)
  }

  isStep({ hello }: Call): boolean {
    return hello.compiler === this.#script
  }

  /** Why nvcc has to run a call's steps by itself, if it does. */
  obstacleForSteps(call: Call, { product }: NvccCommand): { reason: LocalReason; cause?: string } | undefined {
    const { peers, privacy } = this.#components
    const { verify, cache } = call.options
    if (product === 'list' || privacy.ofJob({ call })) return { reason: 'cuda' }
    if (!cache && !peers().some(({ announcement }) => announcement.takesTrees)) return { reason: 'cuda' }
    const cause = verify ? '--verify' : product === 'object' ? this.#obstacle(call) : 'it writes only device code'
    return cause === undefined ? undefined : { reason: 'cuda-in-one-piece', cause }
  }

  /** The changes that bring the steps of a call without such an obstacle to the node. */
  redirectSteps(call: Call, scanned: ScannedCall, steps: Steps): RunChanges {
    const running = new RunningCall(this.#components, this.#memory, { call, scanned, slot: steps.slot })
    const { files, links } = scanned.shipment.tree
    const origins = [...files, ...links, ...scanned.command.optionsFiles].map(({ path }) => path)
    const parent = steps.accept({ origins, serve: (inner, run) => running.serve(inner, run) })
    return { ...this.#redirecting(call, parent), start: (request, start) => running.run(request, start) }
  }

  /** Runs an untouched call so that the compiles of its C and C++ sources reach the node. Undefined if it has none. */
  ofHostSources(call: Call): RunLocally | undefined {
    if (hostSourcesAmong(readArguments(call.hello.args)).length === 0) return undefined
    if (hasOtherView(this.#components, call) || this.#obstacle(call) !== undefined) return undefined
    return (runner, { slot, accept }) => {
      const server = hostSourceServer(this.#components, { call, slot, writing: runner.writing })
      return runner.run(this.#redirecting(call, accept(server)))
    }
  }

  /** What keeps the library from being preloaded, if anything. */
  #obstacle({ hello, env }: Call): string | undefined {
    if (this.#launcherPath === undefined) return 'there is no native launcher'
    if (env.has('LD_PRELOAD')) return 'LD_PRELOAD'
    // LD_PRELOAD splits at spaces and colons, and expands `$`. `env` would take a path with `=` for a variable.
    if (/[\s:$]/.test(this.#library)) return this.#library
    if (hello.compiler.includes('=')) return hello.compiler
    return (
      [this.#library, ENV_PROGRAM].find((path) => !disk.exists(path)) ??
      (this.#ensureScript() ? undefined : this.#script)
    )
  }

  #redirecting({ hello }: Call, parent: string): RunChanges {
    const variables = [
      `LD_PRELOAD=${this.#library}`,
      `HG_NVCC_LAUNCHER=${this.#launcherPath}`,
      `HG_NVCC_SCRIPT=${this.#script}`,
    ]
    return { command: (argv) => [ENV_PROGRAM, ...variables, parent, hello.compiler, ...argv.slice(1)] }
  }

  #ensureScript(): boolean {
    const isWritten = () => disk.read(this.#script)?.toString() === SCRIPT.text
    if (isWritten()) return true
    ifThere(() => {
      makeFolder(dirname(this.#script), 0o700)
      writeFileSync(`${this.#script}.new`, SCRIPT.text, { mode: 0o755 })
      renameSync(`${this.#script}.new`, this.#script)
    })
    return isWritten()
  }
}
