import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HG_COMMANDS, parseHgbuild } from '../../../src/cli/build/hgbuild-options.ts'
import { nodeStart } from '../../../src/cli/commands/node-start.ts'
import { COMMANDS } from '../../../src/cli/commands.ts'
import { findCommand, parseCall } from '../../../src/cli/parse-command.ts'

test('the commands and options of a build farm with a server are answered with ours', () => {
  assert.throws(() => findCommand(COMMANDS, ['workers']), /`hg peers`/)
  assert.throws(() => findCommand(COMMANDS, ['serve', '--grpc-port=9000']), /`hg node start`.*\n.*--port PORT/)
  assert.throws(() => findCommand(COMMANDS, ['--coordinator', 'mac:9000', 'serve']), /--peer HOST/)
  assert.throws(() => parseCall(nodeStart, ['--coordinator=mac:9000']), /--peer HOST/)
  assert.throws(() => parseCall(nodeStart, ['--grpc-port', '9000']), /--port PORT/)
  assert.throws(() => parseHgbuild(['--coordinator=mac:9000', 'make'], '/'), /--peer HOST/)
})

test('a command without its group is answered with the whole one', () => {
  assert.throws(() => findCommand(COMMANDS, ['start']), /`hg node start`/)
  assert.throws(() => findCommand(COMMANDS, ['status']), /`hg node status`/)
  assert.throws(() => findCommand(COMMANDS, ['make']), /`hgbuild make`/)
  assert.throws(() => findCommand(COMMANDS, ['cache', 'status']), /`hg cache stats`/)
})

test('hgbuild knows the commands of hg, and where the options of a build belong', () => {
  assert.deepEqual(new Set(HG_COMMANDS), new Set(COMMANDS.map(({ words }) => words[0])))
  assert.throws(() => parseHgbuild(['-j8', 'make'], '/'), /`hgbuild make -j8`/)
})
