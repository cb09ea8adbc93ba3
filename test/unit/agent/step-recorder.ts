import type { AgentComponents } from '../../../src/agent/agent.ts'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import type { Sharing } from '../../../src/cache/sharing.ts'
import type { FakeLauncher } from './fake-launcher.ts'

/** Records the launcher's commands, the cache's operations and the requests to peers that concern one output, in order. */
export class StepRecorder {
  readonly steps: string[] = []
  readonly #output: string
  readonly #results = new Map<string, CompileResult>()
  /** Keys are numbered as they first appear. */
  readonly #keys: string[] = []

  constructor(output: string) {
    this.#output = output
  }

  readonly cache: AgentComponents['cache'] = {
    has: (key) => this.#results.has(key),
    lookUpAndClaim: async (key, names, _signal, { sharing, where }) => {
      this.#note(names, () => `claim ${this.#name(key)} ${where} ${scopeOf(sharing)}`)
      return this.#hit(key) ?? { kind: 'miss', end: () => this.#note(names, () => `end claim ${this.#name(key)}`) }
    },
    look: async (key, names, where, _signal, sharing) => {
      this.#note(names, () => `look ${this.#name(key)} ${where} ${scopeOf(sharing)}`)
      return this.#hit(key)
    },
    storeLarge: async (result) => {
      this.#note(result.outputs.keys(), () => 'store large outputs')
      return result
    },
    store: async (key, result, _ms, replica, sharing) =>
      this.#store(`store ${scopeOf(sharing)}${replica ? ` kept by ${replica}` : ''}`, key, result),
    storeLater: async (key, result, _ms, sharing) => this.#store(`store later ${scopeOf(sharing)}`, key, result),
    storeLocally: async (key, result) => this.#store('store locally', key, result),
  }

  readonly cacheRules: AgentComponents['cacheRules'] = {
    overrule: (key, result, sharing) =>
      void this.steps.push(`overrule ${this.#name(key)} ${result ? 'with the result' : 'wholly'} ${scopeOf(sharing)}`),
    isRestricted: () => false,
    isOverruled: () => false,
  }

  peers(compileOn: AgentComponents['compileOn']): AgentComponents['compileOn'] {
    return async (peer, request, inputs, ...rest) => {
      const { outputs, ahead, cache = 'none' } = request
      this.#note(outputs, () => `ask ${peer}: ${inputs.kind}, ${ahead ? 'guess' : 'call'}, cache ${cache}`)
      const answer = await compileOn(peer, request, inputs, ...rest).catch((error) => {
        this.#note(outputs, () => `no answer from ${peer}`)
        throw error
      })
      this.#note(outputs, () => `answer from ${peer}: exit ${answer.exitCode}`)
      return answer
    }
  }

  watch(launcher: FakeLauncher, output: string): void {
    if (output !== this.#output) return
    this.steps.push('call')
    const push = launcher.verbs.push.bind(launcher.verbs)
    launcher.verbs.push = (verb) => {
      this.steps.push(`launcher: ${verb}`)
      return push(verb)
    }
  }

  #hit(key: string) {
    const result = this.#results.get(key)
    return result && ({ kind: 'hit', result, from: undefined } as const)
  }

  #store(how: string, key: string, result: CompileResult): void {
    this.#note(result.outputs.keys(), () => `${how} ${this.#name(key)}${result.replaces ? ', replacing' : ''}`)
    this.#results.set(key, result)
  }

  #note(outputs: Iterable<string>, step: () => string): void {
    if ([...outputs].includes(this.#output)) this.steps.push(step())
  }

  #name(key: string): string {
    if (!this.#keys.includes(key)) this.#keys.push(key)
    return `key ${this.#keys.indexOf(key) + 1}`
  }
}

function scopeOf(sharing: Sharing | undefined): string {
  return sharing?.replicas ? '(shared)' : '(not shared)'
}
