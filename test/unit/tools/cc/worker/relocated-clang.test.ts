import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { InputTree } from '../../../../../src/action/input-tree.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import {
  type ClientCompiler,
  type PlacedToolchain,
  relocatedClang,
} from '../../../../../src/tools/cc/worker/relocated-compiler.ts'

const DRIVER = '/usr/lib/llvm/bin/clang'
const COMPILER = '/home/me/llvm/bin/clang'
const TREE: InputTree = { files: [], links: [], folders: ['/home/me/llvm/lib/clang/19/include'], absent: [] }
const INSTALLED: PlacedToolchain = {
  toolchain: { id: sha256('') as ToolchainId, family: 'clang', version: 'clang 19', target: 'x', driver: DRIVER },
  runner: { view: 0, run: () => assert.fail('nothing is run') },
  answersTo: () => false,
  partToPlace: (tree) => ({ ...tree, links: tree.links.filter(({ path }) => !path.startsWith('/usr/')) }),
}

function placed(client: Partial<ClientCompiler>, tree: Partial<InputTree> = {}) {
  const relocated = relocatedClang(INSTALLED, { compiler: COMPILER, args: [], ...client })
  return relocated?.partToPlace({ ...TREE, ...tree }, client.compiler ?? COMPILER)
}

test("the client's path becomes a link to the worker's clang", () => {
  assert.deepEqual(placed({})?.links, [{ path: COMPILER, target: DRIVER }])
})

const CONFIG = { path: '/home/me/llvm/bin/clang.cfg', digest: sha256(''), bytes: 0, mtimeSeconds: 0 }
const REFUSED: readonly (readonly [string, Partial<ClientCompiler>, Partial<InputTree>?])[] = [
  ['the driver is in another directory than the name called', { driver: '/opt/llvm/bin/clang' }],
  ['the command line is recorded', { args: ['-frecord-command-line'] }],
  ['the call asks for canonical prefixes', { args: ['-canonical-prefixes'] }],
  ['the built-in headers are elsewhere', {}, { folders: ['/opt/llvm/lib/clang/19/include'] }],
  ['the tree has a file beside the driver', {}, { files: [CONFIG] }],
  ["the driver's directory is behind a link", {}, { links: [{ path: '/home/me/llvm', target: '/data' }] }],
  ["the path is the worker's own", { compiler: '/usr/local/bin/clang' }, { folders: ['/usr/local/lib/clang/19'] }],
]
for (const [why, client, tree] of REFUSED)
  test(`a tree is refused if ${why}`, () => assert.equal(placed(client, tree), undefined))
