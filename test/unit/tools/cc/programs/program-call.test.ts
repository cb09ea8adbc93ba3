import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { readProgramCall } from '../../../../../src/tools/cc/programs/program-call.ts'

suite('what a call for another kind of machine writes', () => {
  const rows: readonly (readonly [call: string, outputs: string])[] = [
    ['cc hello.c', 'a.out'],
    ['cc hello.c -o hello', 'hello'],
    ['cc -O2 a.c b.c lib.a -Llib -lz -lm -o tool', 'tool'],
    ['cc -c src/a.c', 'a.o'],
    ['cc -c a.c b.c', 'a.o b.o'],
    ['cc -MMD -c a.c -o out/a.o', 'out/a.o out/a.d'],
    ['cc -MD -MF a.dep -c a.c', 'a.o a.dep'],
    ['g++ -S a.cc', 'a.s'],
    ['cc -shared -fPIC -Wl,-soname,liba.so.1 a.o -o liba.so', 'liba.so'],
    ['cc a.o -Wl,--as-needed,-rpath,$ORIGIN/lib -Wl,--start-group -lz -Wl,--end-group -o a', 'a'],
    ['cc -E a.c', ''],
    ['cc --version', ''],
  ]
  for (const [call, outputs] of rows) {
    test(call, () => {
      const [tool = '', ...args] = call.split(' ')
      const read = readProgramCall(tool, 'gcc', args)
      assert('outputs' in read, JSON.stringify(read))
      assert.equal(read.outputs.join(' '), outputs)
    })
  }
})

suite('a call that cannot run on a peer', () => {
  const rows = [
    'cc a.c -fplugin=evil.so',
    'cc a.c -B. -o a',
    'cc a.c -specs=mine',
    'cc a.c -wrapper gdb',
    'cc a.o -Wl,-plugin,evil.so',
    'cc a.o -Wl,--plugin=evil.so',
    'cc a.o -Xlinker -plugin -Xlinker evil.so',
    'cc a.o -Wl,-T,script.ld',
    'cc a.o -T script.ld',
    'cc a.o -Tscript.ld',
    'cc a.o -Wl,-Map=/tmp/map',
    'cc a.o -Wl,-Map,map',
    'cc a.o -Wl,-o,elsewhere',
    'cc a.o -Wl,@words',
    'cc a.o -fuse-ld=/tmp/ld',
    'cc a.o -Wl,-soname,@words',
    'cc a.c -o /dev/stdout',
    'cc a.c b.c -MMD -o a',
    'cc -',
    'cc -march=native a.c',
    'cc @words',
  ]
  for (const call of rows) {
    test(call, () => {
      const [tool = '', ...args] = call.split(' ')
      assert('refused' in readProgramCall(tool, 'gcc', args))
    })
  }
})
