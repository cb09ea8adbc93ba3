import { posix, resolve } from 'node:path'
import { BUILD_FILE_DEPTH_MAX } from '../../../base/limits/speculation-limits.ts'
import { type BuildFileReader, grouped, type ListedCompile, type Steps } from './build-file.ts'
import { compileIn, isSource, shellCommands } from './shell-commands.ts'

/** A `build` statement. */
interface Edge {
  readonly rule: string
  readonly outputs: readonly string[]
  /** The inputs that `$in` lists. */
  readonly inputs: readonly string[]
  /** Also implicit and order-only inputs. */
  readonly needs: readonly string[]
  readonly variables: Map<string, string>
  readonly fileVariables: ReadonlyMap<string, string>
}

const PATH = /(?:\$.|[^$ :|])+|:|\|[|@]?/gs
const REFERENCE = /\$(?:\{([\w.-]+)\}|([\w-]+)|(.))/gs
const LINE_WORK = 100

/** Reads a ninja file, and lists the compiles that its targets need. */
export class NinjaCompiles {
  readonly compiles: ListedCompile[] = []
  readonly #reader: BuildFileReader
  readonly #cwd: string
  readonly #rules = new Map<string, Map<string, string>>()
  /** By output. */
  readonly #edges = new Map<string, Edge>()
  readonly #defaults: string[] = []
  readonly #visited = new Set<Edge>()
  readonly #origin = {}

  constructor(reader: BuildFileReader, cwd: string) {
    this.#reader = reader
    this.#cwd = cwd
  }

  *read(file: string, variables = new Map<string, string>(), depth = 0): Steps<void> {
    const text = depth < BUILD_FILE_DEPTH_MAX ? this.#reader.text(resolve(this.#cwd, file)) : undefined
    const expand = (value: string) => this.#reader.atOnce(() => this.#expand(value, (name) => variables.get(name)))
    const paths = (list: string) => (list.match(PATH) ?? []).map(expand)
    let bind: ((name: string, value: string) => void) | undefined
    for (const line of text?.replace(/\$(\$|\n *)/g, (all, what) => (what === '$' ? all : '')).split('\n') ?? []) {
      yield
      this.#reader.spend(LINE_WORK + line.length)
      const [, indent, word = '', equals, rest = ''] = /^( *)([\w.-]+) *(=)? *(.*)$/s.exec(line) ?? []
      if (word === '') continue
      if (indent !== '') {
        bind?.(word, rest)
        continue
      }
      bind = undefined
      if (equals !== undefined) variables.set(word, expand(rest))
      else if (word === 'default') for (const path of paths(rest)) this.#defaults.push(path)
      else if (word === 'include') yield* this.read(expand(rest), variables, depth + 1)
      else if (word === 'subninja') yield* this.read(expand(rest), new Map(variables), depth + 1)
      else if (word === 'rule') {
        const rule = new Map<string, string>()
        this.#rules.set(rest.trim(), rule)
        bind = (name, value) => rule.set(name, value)
      } else if (word === 'build') {
        const edge = this.#addEdge(paths(rest), variables)
        bind = (name, value) => edge.variables.set(name, expand(value))
      }
    }
  }

  /** Adds the compiles of these targets, or else of the default ones. A target that is not understood adds nothing. */
  *add(targets: readonly string[]): Steps<void> {
    const goals = targets.length > 0 ? targets.map((name) => posix.normalize(name)) : this.#defaults
    for (const goal of goals) yield* this.#visit(goal, 0)
    if (goals.length === 0) yield* this.addOthers()
  }

  /** Adds the compiles of all other targets. */
  *addOthers(): Steps<void> {
    const needed = new Set([...new Set(this.#edges.values())].flatMap(({ needs }) => needs))
    for (const output of this.#edges.keys()) if (!needed.has(output)) yield* this.#visit(output, 0)
  }

  #addEdge(paths: readonly string[], fileVariables: ReadonlyMap<string, string>): Edge {
    const colon = paths.indexOf(':')
    const [made, rule = '', needs] = [paths.slice(0, colon), paths[colon + 1], paths.slice(colon + 2)]
    const edge = { rule, outputs: explicit(made), inputs: explicit(needs), needs, variables: new Map(), fileVariables }
    for (const output of made) if (output !== '|') this.#edges.set(output, edge)
    return edge
  }

  *#visit(target: string, depth: number): Steps<readonly ListedCompile[]> {
    const edge = this.#edges.get(target)
    if (edge === undefined || this.#visited.has(edge) || depth >= BUILD_FILE_DEPTH_MAX) return []
    this.#visited.add(edge)
    yield
    const found: (readonly ListedCompile[])[] = []
    for (const needed of edge.needs) found.push(yield* this.#visit(needed, depth + 1))
    const script = edge.inputs.some(isSource) ? this.#reader.atOnce(() => this.#valueOf(edge, 'command', 0)) : ''
    for (const command of shellCommands(script, this.#cwd)) {
      const compile = compileIn(command)
      if (compile === undefined) continue
      const listed = this.#reader.listed(compile, this.#origin)
      if (this.#reader.atOnce(() => this.#valueOf(edge, 'pool', 0)) !== '') listed.isInPool = true
      this.compiles.push(listed)
      found.push([listed])
    }
    return grouped(found.flat(), target)
  }

  #valueOf(edge: Edge, name: string, depth: number): string {
    if (name === 'in' || name === 'out') return (name === 'in' ? edge.inputs : edge.outputs).map(quoted).join(' ')
    const ofRule = depth < BUILD_FILE_DEPTH_MAX ? this.#rules.get(edge.rule)?.get(name) : undefined
    return (
      edge.variables.get(name) ??
      (ofRule && this.#expand(ofRule, (inner) => this.#valueOf(edge, inner, depth + 1))) ??
      edge.fileVariables.get(name) ??
      ''
    )
  }

  #expand(text: string, lookUp: (name: string) => string | undefined): string {
    return text.replace(REFERENCE, (_, braced?: string, plain?: string, escaped?: string) => {
      const value = escaped ?? lookUp(braced ?? plain ?? '') ?? ''
      this.#reader.spend(LINE_WORK + value.length)
      return value
    })
  }
}

/** The paths before `|` and `||`. */
function explicit(paths: readonly string[]): readonly string[] {
  const end = paths.findIndex((path) => path.startsWith('|'))
  return end < 0 ? paths : paths.slice(0, end)
}

function quoted(path: string): string {
  return /^[\w+./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
}
