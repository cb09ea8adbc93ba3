import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { runCommand } from '../../lab/command.ts'
import { SLOW } from '../../lab/slow-tests.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { skip as withoutRust } from './workspace.ts'

const skip = withoutRust || SLOW
const FILES = ['rust-cache', 'rust-peers', 'traced-inputs'].map((name) => join(import.meta.dirname, `${name}.test.ts`))

for (const HG_CARGO of ['newest', 'next']) {
  test(`the tests for the oldest cargo pass with the ${HG_CARGO} one`, { skip }, async () => {
    const env = { ...machineEnvironment(), HG_CARGO }
    const { exitCode, stdout } = await runCommand([process.execPath, '--test', ...FILES], { env, timeoutMs: 900_000 })
    assert.equal(exitCode, 0, stdout)
  })
}
