import { renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { LocalReason } from '../../../action/local-reason.ts'
import type { Slot } from '../../../base/async/slots.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { makeFolder } from '../../../base/files/make-folder.ts'
import { isPreloadable } from '../../../base/paths/file-name.ts'
import type { Writing } from '../../../contract/action.ts'
import type { RunChanges, RunLocally, StepServer, Steps } from '../../../contract/local-run.ts'
import { BufferedLauncher } from '../../../execution/calls/buffered-launcher.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { disk } from '../../../inputs/reads.ts'
import type { CcComponents } from '../../cc/components.ts'
import { compilerTool } from '../../cc/plans/compiler-tool.ts'
import { findHostCompiler } from '../host-compiler.ts'
import { hostSourcesAmong, type NvccCommand } from '../nvcc-command.ts'
import { readArguments } from '../options.ts'
import type { NvccComponents, ScannedCall } from '../scan-call.ts'
import { RunningCall } from './running-call.ts'
import { StepMemory } from './step-memory.ts'

const ENV_PROGRAM = '/usr/bin/env'
/** A step's launcher takes this for its compiler. Its name selects this tool, and without a node it runs the step. */
const SCRIPT = { path: 'steps/nvcc', text: '#!/bin/sh\nexec "$@"\n' }

/** Has the slow steps of nvcc call the launcher (redirect.c). */
export function stepRedirection(components: NvccComponents) {
  const { peers, privacy } = components
  const library = join(dirname(components.launcherPath ?? ''), 'cuda-steps.so')
  const memory = new StepMemory(components)
  const script = join(components.stateDirectory, SCRIPT.path)

  function isStep({ hello }: Call): boolean {
    return hello.compiler === script
  }

  /** Why nvcc has to run a call's steps by itself, if it does. */
  function obstacleForSteps(call: Call, { product }: NvccCommand): { reason: LocalReason; cause?: string } | undefined {
    const { verify, cache } = call.options
    if (product === 'list' || privacy.ofJob({ call })) return { reason: 'cuda' }
    if (!cache && !peers().some(({ announcement }) => announcement.takesTrees)) return { reason: 'cuda' }
    const cause = verify ? '--verify' : product === 'object' ? obstacle(call) : 'it writes only device code'
    return cause === undefined ? undefined : { reason: 'cuda-in-one-piece', cause }
  }

  /** The changes that bring the steps of a call without such an obstacle to the node. */
  function redirectSteps(call: Call, scanned: ScannedCall, steps: Steps): RunChanges {
    const running = new RunningCall(components, memory, { call, scanned, slot: steps.slot })
    const { files, links } = scanned.shipment.tree
    const origins = [...files, ...links, ...scanned.command.optionsFiles].map(({ path }) => path)
    const parent = steps.accept({ origins, serve: (inner, run) => running.serve(inner, run) })
    return { ...redirecting(call, parent), start: (request, start) => running.run(request, start) }
  }

  /** Runs an untouched call so that the compiles of its C and C++ sources reach the node. Undefined if it has none. */
  function ofHostSources(call: Call): RunLocally | undefined {
    if (hostSourcesAmong(readArguments(call.hello.args)).length === 0) return undefined
    if (hasOtherView(components, call) || obstacle(call) !== undefined) return undefined
    return (runner, { slot, accept }) => {
      const server = hostSourceServer(components, call, slot, runner.writing)
      return runner.run(redirecting(call, accept(server)))
    }
  }

  /** What keeps the library from being preloaded, if anything. */
  function obstacle({ hello, env }: Call): string | undefined {
    if (components.launcherPath === undefined) return 'there is no native launcher'
    if (env.has('LD_PRELOAD')) return 'LD_PRELOAD'
    if (!isPreloadable(library)) return library
    // `env` would take a path with `=` for a variable.
    if (hello.compiler.includes('=')) return hello.compiler
    const missing = [library, ENV_PROGRAM].find((path) => !disk.exists(path))
    return missing ?? (ensureScript() ? undefined : script)
  }

  function redirecting({ hello }: Call, parent: string): RunChanges {
    const variables = [
      `LD_PRELOAD=${library}`,
      `HG_NVCC_LAUNCHER=${components.launcherPath}`,
      `HG_NVCC_SCRIPT=${script}`,
    ]
    return { command: (argv) => [ENV_PROGRAM, ...variables, parent, hello.compiler, ...argv.slice(1)] }
  }

  function ensureScript(): boolean {
    const isWritten = () => disk.read(script)?.toString() === SCRIPT.text
    if (isWritten()) return true
    ifThere(() => {
      makeFolder(dirname(script), 0o700)
      writeFileSync(`${script}.new`, SCRIPT.text, { mode: 0o755 })
      renameSync(`${script}.new`, script)
    })
    return isWritten()
  }

  return { isStep, obstacleForSteps, redirectSteps, ofHostSources }
}

export type StepRedirection = ReturnType<typeof stepRedirection>

/**
 * Serves the steps of an nvcc that runs untouched in `slot`, and has claimed its outputs with `writing`. Its compiles of C and
 * C++ sources become ordinary calls.
 */
function hostSourceServer(components: CcComponents, call: Call, slot: Slot, writing?: Writing): StepServer {
  const { privacy, localSlots } = components
  const parts: Call[] = []
  return {
    async serve(inner, run) {
      const { launcher: real, hello, env } = inner
      const [tool = '', ...args] = hello.args
      slot.release()
      const isOfSource = args.includes('-x') && !args.some((arg) => arg.includes('.cudafe1.'))
      const { compiler } = (isOfSource && (await findHostCompiler(components, tool, hello.cwd, env))) || {}
      if (compiler === undefined) {
        const own = await slotFor(real, localSlots)
        return real.become([hello.compiler, ...hello.args]).finally(() => own.release())
      }
      writing?.end() // A second writer would keep the result out of the cache.
      const init = { compiler, tool, args, signal: real.closed, run: real.run.bind(real) }
      const launcher = new BufferedLauncher(real, init)
      await launcher.release()
      await run({ ...inner, launcher, options: call.options }, (part) => {
        privacy.inherit(part, call)
        parts.push(part)
        return compilerTool(components).plan(part)
      })
    },
    /** nvcc ends last, so its record of the outputs is the one that stays. */
    async end() {
      for (const part of parts) privacy.inherit(call, part)
      privacy.ofJob({ call })
    },
  }
}
