import assert from 'node:assert/strict'
import { type DescribedShape, fields, flag, type JsonSchema, type Shape, text } from '../base/data/shape.ts'
import { ACTIVITY_JOBS_MAX } from '../base/limits/limits.ts'
import { isBuildDetails, isJobDetails, isMeshBuilds, isMeshJobs } from './activity.ts'
import { isBuildCommands } from './command-listing.ts'
import { isExplanation } from './explanation/explanation.ts'
import { isHeaderCostList } from './header-listing.ts'
import { isBuildStatus } from './history/builds.ts'
import { isJobStatus } from './job-listing.ts'
import { isLiveNews } from './live-feed.ts'
import { isMeshStatus, isWorkerList, isWorkerStatus } from './snapshot.ts'

interface PathFacts {
  readonly summary: string
  /** The response's media type; JSON by default. */
  readonly type?: string
  readonly body: Shape<unknown>
  readonly parameters?: readonly object[]
  /** Whether it answers everybody, rather than only the node's user. */
  readonly isPublic?: true
}

const inPath = (name: string, description: string) => {
  return { name, in: 'path', required: true, description, schema: { type: 'string' } }
}

/** The documented HTTP routes, in listing order. */
export const HTTP_PATHS: Readonly<Record<string, PathFacts>> = {
  '/': { summary: 'The web page', type: 'text/html', body: text, isPublic: true },
  '/healthz': { summary: 'Health check', body: fields({ ok: flag }), isPublic: true },
  '/status': { summary: 'Totals of the mesh', body: isMeshStatus, isPublic: true },
  '/workers': { summary: 'All nodes, with slots, load and compilers', body: isWorkerList, isPublic: true },
  '/jobs': {
    summary: 'The latest compiler calls of all nodes, ordered by end time',
    body: isMeshJobs,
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
    body: isJobDetails,
    parameters: [inPath('node', 'Id of the client node'), inPath('id', 'Id of the call on that node')],
  },
  '/builds': { summary: 'The builds of all nodes in the last 30 days, newest first', body: isMeshBuilds },
  '/builds/{id}': {
    summary: 'One build with its calls',
    body: isBuildDetails,
    parameters: [inPath('id', 'From `/builds`')],
  },
  '/headers': { summary: 'The headers whose changes cost this node’s builds most', body: isHeaderCostList },
  '/events': {
    summary: 'Mesh activity as server-sent events, one `Event` per second; the first covers the last hour',
    type: 'text/event-stream',
    body: text,
  },
  '/metrics': { summary: 'Prometheus metrics of this node', type: 'text/plain', body: text, isPublic: true },
  '/openapi.json': {
    summary: 'This description',
    body: fields({ openapi: text, info: fields({}), paths: fields({}), components: fields({}) }),
    isPublic: true,
  },
}

const TOKEN = 'The file `http.token` in the state directory. On Linux, the node’s own user needs none.'

const isError = fields({ error: text })

/** The shapes that are described once and referred to by name. */
const NAMES: ReadonlyMap<Shape<unknown>, string> = new Map<Shape<unknown>, string>([
  [isWorkerStatus, 'Worker'],
  [isJobStatus, 'Job'],
  [isBuildStatus, 'Build'],
  [isExplanation, 'Explanation'],
  [isBuildCommands, 'Commands'],
  [isLiveNews, 'Event'],
  [isError, 'Error'],
])

/** The OpenAPI description. Its schemas come from the shapes that define the responses' types. */
export function openApi(version: string): object {
  const paths = Object.entries(HTTP_PATHS).map(([path, { summary, type, body, parameters = [], isPublic }]) => {
    const responses = { 200: response(summary, body, type), default: response('Why the request failed', isError) }
    return [path, { get: { summary, parameters, responses, security: isPublic ? [] : [{ token: [] }] } }] as const
  })
  return {
    openapi: '3.1.0',
    info: { title: 'hybridgrid node', version },
    paths: Object.fromEntries(paths),
    components: {
      schemas: Object.fromEntries([...NAMES].map(([shape, name]) => [name, definitionOf(shape)])),
      securitySchemes: { token: { type: 'http', scheme: 'bearer', description: TOKEN } },
    },
  }
}

function response(description: string, body: Shape<unknown>, type = 'application/json'): object {
  return { description, content: { [type]: { schema: schemaOf(body) } } }
}

function schemaOf(shape: Shape<unknown>): JsonSchema {
  const name = NAMES.get(shape)
  return name === undefined ? definitionOf(shape) : { $ref: `#/components/schemas/${name}` }
}

function definitionOf({ describe }: DescribedShape<unknown>): JsonSchema {
  assert(describe, 'a response has a shape that cannot describe itself')
  return describe(schemaOf)
}
