import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../../../src/base/clock.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import { readProgramCall } from '../../../../../src/tools/cc/programs/program-call.ts'
import { programFiles } from '../../../../../src/tools/cc/programs/program-inputs.ts'
import { MemoryFiles } from '../../../base/memory-files.ts'

const DISK = {
  '/w/a.c': '#include <stdio.h>\n#include "own.h"\n#include <deep/more.h>\n#include <z.h>\n',
  '/w/own.h': '#ifdef __aarch64__\n#include "arm.h"\n#endif\n#include "src/../up.h"\n',
  '/w/arm.h': '',
  '/w/src/main.c': '',
  '/w/up.h': '',
  '/w/inc/deep/more.h': '#include_next <deep/more.h>\n',
  '/w/lib/libown.a': 'archive',
  '/w/b.o': 'object',
  '/usr/include/stdio.h': '',
  '/usr/include/z/z.h': '',
  '/usr/lib/libz.so': '',
  '/w/odd.c': '#define NAME <own.h>\n#define PASTE(x) NAME\n#include PASTE(1)\n',
}

function gather(call: string) {
  const disk = new MemoryFiles()
  for (const [path, text] of Object.entries(DISK)) disk.write(path, text)
  const [tool = '', ...args] = call.split(' ')
  const read = readProgramCall(tool, 'gcc', args)
  assert('outputs' in read, JSON.stringify(read))
  const place = { family: 'gcc', cwd: '/w', env: new Map() } as const
  return programFiles(new PathTable({ files: disk, clock: systemClock }), read, place)
}

function sentOf(call: string): readonly string[] {
  const inputs = gather(call)
  assert('files' in inputs, JSON.stringify(inputs))
  return inputs.files.map(({ path }) => path).sort()
}

test('project headers are sent, for every target, and system headers are not', () => {
  const sent = ['a.c', 'arm.h', 'inc/deep/more.h', 'own.h', 'src/../up.h']
  assert.deepEqual(sentOf('cc a.c -Iinc -I/usr/include/z -o a'), sent)
})

test('a folder that a path only passes through is there, too', () => {
  const inputs = gather('cc a.c -Iinc -o a')
  assert('folders' in inputs)
  assert.deepEqual(inputs.folders, ['src'])
})

test('a link sends its objects and the libraries of the project', () => {
  assert.deepEqual(sentOf('cc b.o -L/usr/lib -Llib -lown -lz -o b'), ['b.o', 'lib/libown.a'])
})

test('inputs that cannot be determined or sent are refused with a reason', () => {
  const refused: readonly (readonly [call: string, why: RegExp])[] = [
    ['cc b.o /usr/lib/libz.so -o b', /libz\.so is a system file of this machine: link the library with `-l`/],
    ['cc gone.c', /gone\.c/],
    ['cc gone.o -o b', /gone\.o cannot be read/],
    ['cc odd.c', /headers that odd\.c includes cannot be determined/],
  ]
  for (const [call, why] of refused) {
    const inputs = gather(call)
    assert('refused' in inputs, call)
    assert.match(inputs.refused, why)
  }
})
