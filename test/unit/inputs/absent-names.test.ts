import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AbsentNames, isUnlisted } from '../../../src/inputs/absent-names.ts'
import { Dependencies } from '../../../src/inputs/dependencies.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { RecordWriter } from '../../../src/repeats/record-writer.ts'
import { writePaths } from '../../../src/repeats/recorded-paths.ts'
import { MemoryFiles } from '../base/memory-files.ts'

/** Enough failed lookups in `folder` to have it listed. Only `/inc` exists. */
function failedLookups(folder: string) {
  const files = new MemoryFiles()
  files.write('/inc/other.h', '')
  files.write('/new/h0.h', '')
  files.settle()
  const table = new PathTable({
    files,
    clock: { now: () => files.now, wallTime: () => files.now, sleep: async () => {} },
  })
  const entries = Array.from({ length: 40 }, (_, at) => table.entry(`${folder}/h${at}.h`))
  const oneByOne = (pass = table.passes.begin()) => entries.map((entry) => table.refresh(entry, pass))
  oneByOne()
  assert.ok(oneByOne().every(isUnlisted))
  const names = new AbsentNames(table.folder(folder), entries)
  return { files, table, names, oneByOne, together: () => names.refresh(table, table.passes.begin()) }
}

async function notesOf(read: () => unknown): Promise<Dependencies> {
  const dependencies = new Dependencies()
  await dependencies.during(async () => read())
  return dependencies
}

function recordOf(dependencies: Dependencies): string {
  const writer = new RecordWriter()
  writePaths(writer, dependencies)
  return writer.binaryFrom(0)
}

for (const folder of ['/inc', '/none']) {
  test(`failed lookups in ${folder} are noted as one item, and recorded as they would be one by one`, async () => {
    const { files, table, oneByOne, together } = failedLookups(folder)
    const [grouped, single] = [await notesOf(together), await notesOf(oneByOne)]
    assert.deepEqual([grouped.files.length, grouped.absences.length], [0, 1])
    assert.equal(recordOf(grouped), recordOf(single))
    // Another call sees the directory change before the record is written.
    files.write(`${folder}/h7.h`, '')
    table.refreshFolder(table.folder(folder), table.passes.begin())
    assert.equal(recordOf(grouped), recordOf(single))
    assert.ok(recordOf(grouped).includes('h7.h'))
  })

  for (const [how, change] of Object.entries<(files: MemoryFiles) => void>({
    'is written': (files) => files.write(`${folder}/h0.h`, ''),
    'comes with another directory': (files) => {
      if (folder === '/inc') files.remove(folder)
      files.link(folder, 'new')
    },
  })) {
    test(`a header that ${how} in ${folder} is noticed`, async () => {
      const { files, together } = failedLookups(folder)
      const { versions } = together()
      const noted = await notesOf(together)
      change(files)
      assert.notEqual(together().versions, versions)
      files.settle()
      assert.notEqual(together().versions, versions)
      assert.ok(!noted.areComplete)
    })
  }

  test(`a header in ${folder} that is found without a check of its directory is noticed`, async () => {
    const { files, table, together } = failedLookups(folder)
    const noted = await notesOf(together)
    files.write(`${folder}/h0.h`, '')
    table.file(`${folder}/h0.h`)
    assert.ok(!noted.areComplete)
  })
}

test('after an unrelated change, failed lookups are checked one by one until their directory is listed again', () => {
  const { files, names, together } = failedLookups('/inc')
  const { versions } = names
  files.write('/inc/a.o', '')
  assert.deepEqual([together().versions, names.areUnlisted], [versions, false])
  files.settle()
  together()
  assert.deepEqual([together().versions, names.areUnlisted], [versions, true])
})
