import { ACTIVITY_JOBS_MAX } from '../base/limits/limits.ts'

interface PathFacts {
  readonly summary: string
  /** The response's media type; JSON by default. */
  readonly type?: string
  readonly parameters?: readonly object[]
}

const inPath = (name: string, description: string) => {
  return { name, in: 'path', required: true, description, schema: { type: 'string' } }
}

/** The documented HTTP routes, in listing order. */
export const HTTP_PATHS: Readonly<Record<string, PathFacts>> = {
  '/': { summary: 'The web page', type: 'text/html' },
  '/healthz': { summary: 'Health check' },
  '/status': { summary: 'Totals of the mesh' },
  '/workers': { summary: 'All nodes, with slots, load and compilers' },
  '/jobs': {
    summary: 'The latest compiler calls of all nodes, ordered by end time',
    parameters: [
      {
        name: 'last',
        in: 'query',
        description: 'Number of calls to list',
        schema: { type: 'integer', minimum: 1, maximum: ACTIVITY_JOBS_MAX, default: 1_000 },
      },
    ],
  },
  '/jobs/{node}/{id}': {
    summary: 'One call with its command line',
    parameters: [inPath('node', 'Id of the client node'), inPath('id', 'Id of the call on that node')],
  },
  '/builds': { summary: 'The builds of all nodes in the last 30 days, newest first' },
  '/builds/{id}': { summary: 'One build with its calls', parameters: [inPath('id', 'From `/builds`')] },
  '/events': {
    summary: 'Mesh activity as server-sent events, one per second; the first covers the last hour',
    type: 'text/event-stream',
  },
  '/metrics': { summary: 'Prometheus metrics of this node', type: 'text/plain' },
  '/openapi.json': { summary: 'This description' },
}

export function openApi(version: string): object {
  const paths = Object.entries(HTTP_PATHS).map(([path, { summary, type = 'application/json', parameters = [] }]) => {
    const responses = { 200: { description: summary, content: { [type]: {} } } }
    return [path, { get: { summary, parameters, responses } }] as const
  })
  return { openapi: '3.1.0', info: { title: 'hybridgrid node', version }, paths: Object.fromEntries(paths) }
}
