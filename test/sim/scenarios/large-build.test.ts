import assert from 'node:assert/strict'
import { test } from 'node:test'
import { POSIX } from '../../unit/look-ahead/speculation/project-files.ts'
import { largeBuild } from '../builds/recorded-build.ts'
import { replay } from '../builds/replay.ts'

for (const jobs of [8, 200]) {
  test(
    `a thousand long compiles with -j${jobs} keep 128 slots busy, and none is reported as a cache hit`,
    POSIX,
    async () => {
      const workers = [...'abcdefgh'].map((name) => ({ name, cores: 16, speed: 1 }))
      const client = { name: 'client', cores: 8, speed: 1 }
      const { busy, ended, guesses } = await replay(largeBuild(), { client, workers, form: 'tree', jobs })
      assert.ok(Math.min(...busy.slice(1)) > 0.8, `${busy}`)
      assert.deepEqual([ended.length, ended.some(({ place }) => place.at === 'cache')], [1_000, false])
      assert.ok(guesses.unusedMs < guesses.usedMs / 50, JSON.stringify(guesses))
    },
  )
}
