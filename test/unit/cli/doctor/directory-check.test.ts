import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seenLocally } from '../../../../src/base/files/path-states.ts'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { checkDirectory } from '../../../../src/cli/doctor/directory-check.ts'

const PROJECT = import.meta.dirname
const skip = process.platform !== 'linux' && 'only Linux has mount namespaces'

for (const [story, refused, differing, advice] of [
  ['sees the same files', null, [], /^$/],
  ['may not read the project', 'EACCES', [PROJECT], /hg service remove/],
  ['lacks the project', 'ENOENT', [PROJECT], /^leave that node running/],
  ['has the project, but another /usr', null, ['/usr'], /^leave that node running/],
  ['may not read the project, and has another /usr', 'EACCES', ['/usr', PROJECT], /^leave that node running/],
] as const) {
  test(`the advice for a node that ${story}`, { skip }, async () => {
    const ask: AskAgent = async (question, shape, args) => {
      const isShared = !differing.some((path) => JSON.stringify(args).includes(JSON.stringify(seenLocally(path))))
      const answer: unknown = question === 'sees' ? isShared : { refused }
      return shape(answer) ? answer : assert.fail('another shape')
    }
    const [diagnosis] = await checkDirectory({ ask }, PROJECT)
    assert.match(diagnosis?.todo ?? '', advice)
  })
}
