import assert from 'node:assert/strict'
import type { InputTree } from '../../../../../src/action/input-tree.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../../../src/toolchain/toolchain-process.ts'
import {
  decodeMemory,
  encodeMemory,
  NOTHING_SAVED,
  type SavedMemory,
} from '../../../../../src/tools/cc/includes/saved-memory.ts'
import {
  type BuiltTree,
  createTreeBuilder,
  type Look,
  type TreeBuilder,
  type TreeMemory,
} from '../../../../../src/tools/cc/trees/tree-builder.ts'
import { statRows } from '../../../inputs/stat-rows.ts'
import type { Disk } from './disks.ts'
import { compileOf } from './tree-rig.ts'

export type FitTree = Extract<BuiltTree, { kind: 'tree' }>

/**
 * Compares four tree builders with a fresh one: one that keeps its cache, one that also drafts each tree and checks it in a
 * batch, one that drops its cache before each build, and one that is restarted from its saved cache after each build.
 */
export class WatchedTree {
  readonly #disk: Disk
  readonly #builder: TreeBuilder
  readonly #forgetful: TreeBuilder & TreeMemory
  readonly #drafting: TreeBuilder
  #drafts = 0
  #left = NOTHING_SAVED

  constructor(disk: Disk) {
    this.#disk = disk
    this.#builder = builderOver(disk)
    this.#forgetful = builderOver(disk)
    this.#drafting = builderOver(disk)
  }

  /** Builds the tree of `gcc -c w/a.c ARGS...`, run in the disk's root; fails if what was remembered shows in it. */
  async look(args: readonly string[], hint = ''): Promise<BuiltTree> {
    const remembered = await buildWith(this.#builder, this.#disk, args)
    const fresh = await buildWith(builderOver(this.#disk), this.#disk, args)
    assert.deepEqual(contentOf(remembered), contentOf(fresh), `as if nothing was remembered ${hint}`)
    // A new macro makes it a new compile, whose draft comes from the graph as it was last seen.
    for (const more of [[`-DDRAFT=${this.#drafts++}`], []]) {
      const drafted = await buildWith(this.#drafting, this.#disk, [...args, ...more], {
        statBatch: async (paths) => statRows(this.#disk.files, paths),
      })
      assert.deepEqual(contentOf(drafted), contentOf(fresh), `as if there was no draft ${hint}`)
    }
    this.#forgetful.forget()
    const again = await buildWith(this.#forgetful, this.#disk, args)
    assert.deepEqual(contentOf(again), contentOf(fresh), `as if all was forgotten ${hint}`)
    const restarted = builderOver(this.#disk, this.#left)
    const told = await buildWith(restarted, this.#disk, args)
    assert.deepEqual(contentOf(told), contentOf(fresh), `as if nothing was left by nodes before ${hint}`)
    const left = decodeMemory(encodeMemory(restarted.memory(), ''), '')
    assert.ok(left !== undefined)
    this.#left = left
    return remembered
  }

  /** The same, where the tree is known to fit. */
  async tree(args: readonly string[]): Promise<FitTree> {
    const built = await this.look(args)
    assert.ok(built.kind === 'tree', JSON.stringify(built))
    return built
  }
}

/** The text of one of a tree's files; undefined if it is not in it. */
export function textOf({ tree, bytes }: FitTree, path: string): string | undefined {
  const found = bytes(tree.files.findIndex((file) => file.path === path))
  return found === undefined ? undefined : Buffer.from(found).toString()
}

function builderOver({ files, clock, root }: Disk, saved: SavedMemory = NOTHING_SAVED): TreeBuilder & TreeMemory {
  const stderr = `#include "..." search starts here:\n#include <...> search starts here:\n ${root}/sys\nEnd of search list.\n`
  const processes: ToolchainProcesses = { ask: async () => ({ exitCode: 0, stdout: '', stderr }) }
  return createTreeBuilder({
    table: new PathTable({ files, clock }),
    clock,
    processes,
    mayBeShown: () => true,
    saved,
  })
}

async function buildWith(
  builder: TreeBuilder,
  { root }: Disk,
  args: readonly string[],
  look?: Look,
): Promise<BuiltTree> {
  const invocation = compileOf(['-c', 'w/a.c', ...args], root)
  return builder.build(invocation, {
    toolchain: { id: sha256('a compiler') as ToolchainId, family: 'gcc' },
    compiler: '/usr/bin/gcc',
    cwd: root,
    env: new Map(),
    outputs: [invocation.output],
    look,
  })
}

/** The content of a tree in a canonical order. */
function contentOf(built: BuiltTree): unknown {
  if (built.kind === 'unfit') return built
  const { tree, usesDate, usesTime, usesTimestamp } = built
  return { ...sorted(tree), usesDate, usesTime, usesTimestamp }
}

function sorted({ files, links, folders, absent }: InputTree): InputTree {
  const byPath = (a: { readonly path: string }, b: { readonly path: string }) => (a.path < b.path ? -1 : 1)
  return {
    files: [...files].sort(byPath),
    links: [...links].sort(byPath),
    folders: [...folders].sort(),
    absent: [...absent].sort(),
  }
}
