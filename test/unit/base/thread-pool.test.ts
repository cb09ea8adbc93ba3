import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ThreadPool } from '../../../src/base/async/thread-pool.ts'

test('threads that cannot start reject their tasks, and do not end the process', async () => {
  const execArgv = ['--import', 'data:text/javascript,throw new Error("its files are gone")']
  const pool = new ThreadPool<{ work(task: number): void }>({ filename: import.meta.filename, execArgv, maxThreads: 8 })
  for (let round = 0; round < 5; round += 1)
    await Promise.all(Array.from({ length: 8 }, (_, task) => assert.rejects(pool.run('work', task))))
})
