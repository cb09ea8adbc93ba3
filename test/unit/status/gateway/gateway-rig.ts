import type { FastifyInstance, InjectOptions } from 'fastify'
import { type GatewayStore, localEntries } from '../../../../src/cache/gateway-store.ts'
import { gateway } from '../../../../src/status/gateway/gateway.ts'
import type { AccessComponents, Audience } from '../../../../src/status/http-access.ts'
import { statusPages } from '../../../../src/status/http-pages.ts'
import { CacheBench, KIB } from '../../cache/cache-rig.ts'
import { fakeSignatures } from '../../cache/memory-store.ts'

export const TOKEN = '0123456789abcdef0123456789abcdef'
/** In these tests, only the node's user connects from 127.0.0.1. */
export const OTHER_USER = '127.0.0.2'
export const ACCESS: AccessComponents = {
  token: TOKEN,
  isOwnConnection: async ({ remoteAddress }) => remoteAddress === '127.0.0.1',
}

type Answer = Awaited<ReturnType<GatewayBench['ask']>>

/** The gateway of a node over a cache in memory, asked without a network. */
export class GatewayBench {
  readonly bench: CacheBench
  readonly app: FastifyInstance
  used = 0

  private constructor(bench: CacheBench, audience: Audience, entries: GatewayStore) {
    this.bench = bench
    const used = () => {
      this.used += 1
    }
    const page = async () => ({ view: 'own', json: '[]' }) as const
    this.app = statusPages({ page, version: '1', access: ACCESS, also: [gateway({ entries, used }, { audience })] })
  }

  static async started(audience: Audience = 'user', maxBytes = 1024 * KIB): Promise<GatewayBench> {
    const bench = await CacheBench.started(maxBytes)
    const entries = localEntries(
      { clock: bench.clock, ...bench.cache, signatures: fakeSignatures('here'), producer: 'here' },
      { maxBytes },
    )
    return new GatewayBench(bench, audience, entries)
  }

  /** Over a store that the test owns. */
  static over(entries: GatewayStore): GatewayBench {
    return new GatewayBench(new CacheBench(), 'user', entries)
  }

  /** Async, because what `inject` returns is asked only once it is waited for. */
  async ask(method: string, url: string, options: Omit<InjectOptions, 'method' | 'url'> = {}) {
    const headers = { host: 'localhost:8080', ...options.headers }
    // Its types know the methods of browsers only.
    return this.app.inject({ ...options, method: method as 'GET', url, headers })
  }

  put(url: string, payload: string | Buffer, headers: Record<string, string> = {}): Promise<Answer> {
    return this.ask('PUT', url, { payload, headers })
  }

  /** The value at a URL; the status code where there is none. */
  async get(url: string): Promise<string | number> {
    const reply = await this.ask('GET', url)
    return reply.statusCode === 200 ? reply.rawPayload.toString() : reply.statusCode
  }
}
