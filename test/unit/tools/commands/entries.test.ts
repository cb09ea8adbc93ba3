import assert from 'node:assert/strict'
import { test } from 'node:test'
import { OUTPUTS_MAX } from '../../../../src/base/limits/limits.ts'
import { isDamagedExtraOutput } from '../../../../src/toolchain/formats/outputs.ts'
import { readsElsewhere, readsProtectedFile } from '../../../../src/tools/commands/destinations.ts'
import { entryIn, entryResult, isList, packContents } from '../../../../src/tools/commands/entries.ts'
import { SimRandom } from '../../../sim/random.ts'
import { seeds } from '../seeds.ts'

test('any files fit into the outputs of one result, and none of those looks damaged', () => {
  for (const seed of seeds('1-30')) {
    const random = new SimRandom(seed)
    const below = (limit: number) => Math.floor(random.float() * limit)
    const files = new Map(
      Array.from({ length: below(40) }, (_, at) => [`/b/${at}`, Buffer.alloc(below(3) * below(2000), below(3))]),
    )
    const { outputs, places } = packContents(files)
    assert.ok(outputs.size < OUTPUTS_MAX, `seed ${seed}`)
    assert.ok(![...outputs].some(([name, bytes]) => isDamagedExtraOutput(name, bytes)), `seed ${seed}`)
    for (const [path, bytes] of files) {
      const { output = '', offset = 0 } = places.get(path) ?? {}
      assert.deepEqual(outputs.get(output)?.subarray(offset, offset + bytes.length), bytes, `seed ${seed}`)
    }
  }
})

test('a list from another machine names only plain paths, variables and known facts', () => {
  const isTaken = (input: string) => entryIn(isList, entryResult({ inputs: [input], staysHere: false })) !== undefined
  assert.deepEqual(
    ['f/usr/bin/sh', 'p/', 'n/src', 'vUSER', 'd', 'mhost', 'p/dev/nvidia0', 'x/src'].filter((input) => !isTaken(input)),
    [],
  )
  assert.deepEqual(
    ['f/dev/zero', 'f/proc/kmsg', 'f/usr/../dev/zero', 'frelative', 'f/a\0b', 'v', 'x', 'x/dev/zero', 'q', ''].filter(
      isTaken,
    ),
    [],
  )
})

test('a result stays if it depends on a file that belongs to neither the build nor the system', () => {
  const stays = (input: string, state: string, directories = ['/home/a/project']) =>
    readsElsewhere(new Map([[input, state]]), directories, '/home/a')
  assert.ok(!stays('f/home/a/project/in', '100644 digest') && !stays('f/usr/bin/perl', '100755 digest'))
  assert.ok(!stays('f/home/a', '40755 ') && !stays('p/home/a/bin/perl', '-'))
  assert.ok(stays('f/home/a/.netrc', '100644 digest') && stays('n/srv', 'digest'))
  assert.ok(stays('f/home/a/.netrc', '100644 digest', ['/home/a']), 'a home directory is no project')
})

test('a file is protected if its owner has made it less readable than the umask would', () => {
  const isProtected = (state: string, umask: number) => readsProtectedFile(new Map([['f/p/.env', state]]), umask)
  assert.ok(isProtected('100600 digest', 0o022) && isProtected('100600 digest', 0o027))
  assert.ok(!isProtected('100640 digest', 0o022) && !isProtected('100600 digest', 0o077))
})
