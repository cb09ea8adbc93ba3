import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { instructions } from '../../../../src/tools/rustc/build-script.ts'
import { isHarmless } from '../../../../src/tools/rustc/secrets.ts'

function filesOf(texts: Readonly<Record<string, string>>) {
  const files = new Map(Object.entries(texts).map(([path, text]) => [resolve(path), Buffer.from(text)]))
  return { read: (path: string) => files.get(resolve(path)), exists: existsSync }
}

test('instructions are found in both of cargo’s layouts and spellings', () => {
  for (const path of ['/unit/output', '/unit/run/stdout']) {
    const files = filesOf({ [path]: 'cargo:rustc-env=A=1 \r\nsaid cargo:rustc-env=B=2\ncargo::rustc-env=C=3' })
    assert.deepEqual(instructions(files, new Map([['OUT_DIR', '/unit/out']]), 'rustc-env'), ['A=1', 'C=3'])
  }
})

test('a value is harmless only if it is made of what peers may know anyway', () => {
  const files = filesOf({
    '/ring/Cargo.toml': 'build = "build/main.rs"\nlinks = "ring_core_0_17_8"',
    '/ring/build/main.rs': 'println!("cargo:rustc-env=AUTH=Bearer {token}"); let suffix = "/lib.rs";',
  })
  const facts = { source: resolve('/ring/src/lib.rs'), known: ['x86_64-unknown-linux-gnu'] }
  const harmless = [
    'ring_core_0_17_8_',
    '/lib.rs',
    'x86_64-unknown-linux-gnu',
    'release',
    '1.2.34',
    import.meta.filename,
  ]
  const secret = ['Bearer hunter2', '4711', '10.20.30.40', 'пароль', '/no/such/file', 'a3f9c1e']
  assert.deepEqual(
    [...harmless, ...secret].filter((value) => isHarmless(files, value, facts)),
    harmless,
  )
})
