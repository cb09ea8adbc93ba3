import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { type TreeDigests, treeDigests } from '../../test/builds/tree-digests.ts'
import { type CommandResult, describeResult } from '../../test/lab/command.ts'
import type { Host, HostSystem } from '../../test/lab/host.ts'
import { flushNodes, nodesReady } from '../../test/lab/nodes.ts'
import { copyTree } from '../../test/lan/builds/debian-source.ts'
import { meshAtRest } from '../contenders/whole-mesh.ts'
import { MACHINE_FOLDER, SYSTEM_PATH, TREE } from '../workloads/command-projects.ts'
import { renewMachine } from './ninja-job.ts'

export interface MakeMachineInit {
  /** Has the machine's files, which it sees at `MACHINE_FOLDER`. They outlast the run. */
  readonly folder: string
  readonly configured: string
}

export interface TreeBuild extends CommandResult {
  readonly files: TreeDigests
}

const REPOSITORY = join(import.meta.dirname, '../..')
const SCRIPT_MAX_MS = 3_600_000
/** The lab's own variables name temporary directories, so cached commands would not serve the next run. */
const ENVIRONMENT = [
  `PATH=${REPOSITORY}/bin:${REPOSITORY}/node_modules/.bin:${SYSTEM_PATH}`,
  `HOME=${MACHINE_FOLDER}/home`,
  `HG_HOME=${MACHINE_FOLDER}/state`,
  'HG_MDNS=off',
  'LANG=C.UTF-8',
  'TERM=xterm-256color',
]

/** Sets a lab's host up for a `MakeMachine` with this folder. */
export function systemIn(folder: string): () => HostSystem {
  return () => ({ home: join(folder, 'state'), env: {}, mounts: [[folder, MACHINE_FOLDER]] })
}

/** A host that builds fresh copies of one configured tree. All such hosts have the same paths and variables. */
export class MakeMachine {
  readonly #host: Host
  readonly #init: MakeMachineInit
  #hasNode = false

  constructor(host: Host, init: MakeMachineInit) {
    this.#host = host
    this.#init = init
    mkdirSync(this.#path('home'), { recursive: true })
  }

  /** Whether it has built since it was last emptied, also in an earlier run. */
  get hasBuilt(): boolean {
    return existsSync(this.#path('built'))
  }

  /** Ends its processes, and removes all its files. */
  async empty(): Promise<void> {
    await renewMachine(this.#host)
    this.#hasNode = false
    for (const name of readdirSync(this.#init.folder)) rmSync(this.#path(name), { recursive: true })
    mkdirSync(this.#path('home'))
  }

  /** Starts a node unless one runs, and waits until it knows its compilers. */
  async startNode(): Promise<void> {
    if (!this.#hasNode) await this.sh('hg node start --detach')
    this.#hasNode = true
    await nodesReady(this.#host.home)
  }

  async stopNode(): Promise<void> {
    if (this.#hasNode) await this.sh('hg node stop')
    this.#hasNode = false
  }

  /** Runs a script, and rejects if a command fails. */
  async sh(script: string, cwd = MACHINE_FOLDER): Promise<CommandResult> {
    const argv = ['env', '-i', `--chdir=${cwd}`, ...ENVIRONMENT, 'sh', '-ec', script]
    const result = await this.#host.run(argv, { timeoutMs: SCRIPT_MAX_MS })
    if (result.exitCode !== 0) throw new Error(describeResult({ ...result, argv: [script.slice(0, 200)] }))
    return result
  }

  /** Runs a script in a fresh copy of the tree, and then lets the node finish its deferred work. */
  async build(script: string): Promise<TreeBuild> {
    const [tree, fresh, old] = [this.#path(basename(TREE)), this.#path('fresh'), this.#path('old')]
    await copyTree(this.#init.configured, fresh)
    // The last tree is moved away whole. To a node, files that vanish and return are edits, which it would compile ahead.
    rmSync(old, { recursive: true, force: true })
    if (existsSync(tree)) renameSync(tree, old)
    renameSync(fresh, tree)
    await this.sh('sync --file-system .')
    await meshAtRest([this.#host])
    const result = await this.sh(script, TREE)
    await flushNodes(this.#host.home)
    await meshAtRest([this.#host])
    await this.sh('touch built')
    return { ...result, files: treeDigests(tree) }
  }

  #path(name: string): string {
    return join(this.#init.folder, name)
  }
}
