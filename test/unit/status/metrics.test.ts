import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { metricsDocument } from '../../../scripts/metrics-document.ts'

test('the document of metrics is what the registry says', async () => {
  const file = join(import.meta.dirname, '../../../docs/watching.md')
  const page = readFileSync(file, 'utf8')
  assert.equal(page, await metricsDocument(page), 'run `node scripts/write-metrics.ts`')
})
