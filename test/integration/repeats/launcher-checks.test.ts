import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { TIMESTAMP_GRANULE_MS } from '../../../src/base/files/settled.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { RepeatFolder } from './repeat-folder.ts'

const HEADERS = 80

/** Each changes what one more header defines. */
const EDITS = {
  'an edit that keeps size and mtime': 'cp -p late/h1.h old; echo "int v1 = 2;" >late/h1.h; touch -r old late/h1.h',
  'a shadowing header': 'echo "int v2 = 2;" >early/h2.h',
  'a symlink in place of a header': 'echo "int v3 = 2;" >target.h; ln -sf ../target.h late/h3.h',
  'an edit through a hard link': 'echo "int v4 = 2;" >other-name.h',
  'a replaced directory': 'mv late was; cp -a was late; echo "int v5 = 2;" >late/h5.h',
}

test('a launcher checks the known headers of a new call, and no edit passes that check', {
  skip: programsMissing('gcc', 'strace'),
}, async (context) => {
  const folder = new RepeatFolder(context, {})
  const run = async (command: string) => {
    const { exitCode, stdout, stderr } = await folder.shell(command)
    assert.equal(exitCode, 0, `${command}: ${stdout}${stderr}`)
    return stdout
  }
  await run(`mkdir early late out; for n in $(seq ${HEADERS}); do
    echo "int v$n = 1;" >late/h$n.h; echo "#include <h$n.h>"; done >a.c; ln late/h4.h other-name.h`)
  await folder.hgbuild('true')
  await Promise.all([nodeListens(folder), sleep(TIMESTAMP_GRANULE_MS)])
  // The object's name is no part of the key. A new one only keeps the call from having a record.
  let calls = 0
  const compile = () => `gcc -Iearly -Ilate -c a.c -o out/${++calls}.o`
  await run(`hgbuild ${compile()}`)
  await flushNodes(folder)

  const checked = await run(
    `HG_IGNORE_TRACER=on strace -f -o out/trace -e trace=%%stat hgbuild ${compile()}; grep -c late/h out/trace`,
  )
  const { cached, repeated } = await folder.stats()
  assert.deepEqual({ checked: Number(checked), cached, repeated }, { checked: HEADERS, cached: 1, repeated: 0 })

  for (const [name, edit] of Object.entries(EDITS)) {
    await run(edit)
    await run(`hgbuild ${compile()} && ${compile()} && cmp out/${calls - 1}.o out/${calls}.o # ${name}`)
    await flushNodes(folder)
  }
})
