import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { HISTORIES } from '../../bench/workloads/histories.ts'
import { IncrementalProject } from '../integration/incremental/incremental-project.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../integration/loopback-node.ts'
import { mustRun } from '../lab/command.ts'

// Usage: node test/incremental/real-commits.ts libuv|Lua|double-conversion COMMITS COMPILER...
// Compiles the sources that each commit changes with `--incremental`, and compares with the plain compiler.
// Like its author, it has edited each of them before.

const [name, count, ...compilers] = process.argv.slice(2)
const history = HISTORIES.find((each) => each.name === name)
if (history === undefined || compilers.length === 0) throw new Error('name a history, a count and compilers')

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-real-commits-')))
const node = await startLoopbackNode(folder, 'client', { flags: ['--no-idle-preprocessing'], runMaxMs: 4 * 3_600_000 })
try {
  const project = new IncrementalProject(folder, node)
  const { cwd } = project
  const [first, ...commits] = await history.versions(cwd, Number(count))
  await first?.()
  let [edits, continued] = [0, 0]
  for (const [at, checkOut] of commits.entries()) {
    await checkOut()
    const changed = (await mustRun(['git', 'diff', '--name-only', '--diff-filter=M', 'HEAD@{1}'], { cwd })).split('\n')
    const [source] = history.sources(cwd).filter((path) => changed.includes(path))
    if (source === undefined) continue
    const options = `${history.options} -g -MD -Wall -O${at % 2}`.split(' ')
    const argv = [`${compilers[at % compilers.length]}`, ...options, '-c', source, '-o', 'a.o']
    await mustRun(['git', 'checkout', '--quiet', 'HEAD@{1}', '--', source], { cwd })
    await project.warm(argv, source)
    await mustRun(['git', 'checkout', '--quiet', 'HEAD', '--', source], { cwd })
    edits += 1
    if ((await project.check(argv)).incremental) continued += 1
  }
  console.log(`${continued} of ${edits} edits continued in a paused compiler, and no result differed`)
} finally {
  await stopLoopbackNodes([node])
  rmSync(folder, { recursive: true, force: true })
}
