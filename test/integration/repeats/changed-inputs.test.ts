import assert from 'node:assert/strict'
import { test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { RepeatFolder, UNCHECKED } from './repeat-folder.ts'

const ONCE = '#pragma once\n#ifdef SEEN\nint twice;\n#endif\n#define SEEN\n'
const OTHER_ASSEMBLER = `printf '#!/bin/sh\\nexec /usr/bin/as --defsym b=1 "$@"\\n' > bin/as; chmod +x bin/as`
const includes = (...names: readonly string[]) => `printf '#include "%s"\\n' ${names.join(' ')} > a.c`

/** Each has a shell command that makes `a.c`, the compiler's options, and a change after which the result differs. */
const CHANGES: Readonly<Record<string, { setUp: string; compiler: string; change: string; env?: string }>> = {
  'a header with the same size and modification time': {
    setUp: `echo 'int a;' > a.h; touch -r ../once.h a.h; ${includes('a.h')}`,
    compiler: 'gcc',
    change: `echo 'int b;' > a.h; touch -r ../once.h a.h`,
  },
  'a header that shadows another': {
    setUp: `mkdir 1 2; echo 'int a;' > 2/a.h; ${includes('a.h')}`,
    compiler: 'gcc -I1 -I2',
    change: `echo 'int b;' > 1/a.h`,
  },
  'a search directory that appears': {
    setUp: `mkdir 2; echo 'int a;' > 2/a.h; ${includes('a.h')}`,
    compiler: 'clang -I1 -I2',
    change: `mkdir 1; echo 'int b;' > 1/a.h`,
  },
  'the target of a dangling symlink': {
    setUp: `mkdir 1 2 3; ln -s ../3/a.h 1/a.h; echo 'int a;' > 2/a.h; ${includes('a.h')}`,
    compiler: 'gcc -I1 -I2',
    change: `echo 'int b;' > 3/a.h`,
  },
  'a symlinked directory': {
    setUp: `mkdir 1 2; ln -s 1 l; echo 'int a;' > 1/a.h; echo 'int b;' > 2/a.h; ${includes('l/a.h')}`,
    compiler: 'gcc',
    change: 'ln -sfn 2 l',
  },
  'equal headers that become one file': {
    setUp: `cp ../once.h a.h; cp a.h b.h; touch -r ../once.h a.h b.h; ${includes('a.h', 'b.h')}`,
    compiler: 'clang',
    change: 'ln -f a.h b.h',
  },
  'equal headers that get equal times': {
    setUp: `cp ../once.h a.h; cp a.h b.h; touch -t 200101010000 a.h; ${includes('a.h', 'b.h')}`,
    compiler: 'gcc',
    change: 'touch -r a.h b.h',
  },
  'a response file': {
    setUp: `echo -DNAME=a > options; echo 'int NAME;' > a.c`,
    compiler: 'gcc @options',
    change: 'echo -DNAME=b > options',
  },
  'the assembler in PATH': {
    setUp: `mkdir bin; echo 'int a;' > a.c`,
    env: 'PATH=$PWD/bin:$PATH',
    compiler: 'gcc',
    change: OTHER_ASSEMBLER,
  },
  'a variable with a search directory': {
    setUp: `mkdir 1 2; echo 'int a;' > 1/a.h; echo 'int b;' > 2/a.h; echo 1 > path; ${includes('a.h')}`,
    env: 'CPATH=$(cat path)',
    compiler: 'gcc',
    change: 'echo 2 > path',
  },
  'a variable that only the driver knows': {
    setUp: `echo 'int NAME;' > a.c; : > options`,
    env: '$(cat options) UNUSED=1',
    compiler: 'clang',
    change: `echo 'CCC_OVERRIDE_OPTIONS=#+-DNAME=b' > options`,
  },
}

test('a launcher notices a change of', { skip: programsMissing('gcc', 'clang'), concurrency: false }, async (t) => {
  const folder = new RepeatFolder(t, { 'once.h': ONCE }, UNCHECKED)
  const listed = Object.entries(CHANGES)
  // The allowlist lacks this spelling of `-fsigned-char`.
  const observed = (process.platform === 'linux' ? listed : []).map(
    ([name, each]) =>
      [`${name}, in an observed compile`, { ...each, compiler: `${each.compiler} --signed-char` }] as const,
  )
  const cases = [...listed, ...observed].map(([name, { env = '', compiler, ...steps }], at) => {
    const compile = (prefix: string) => `(cd case${at} && env ${env} ${prefix} ${compiler} -c a.c)`
    return { name, ...steps, folder: `case${at}`, plain: compile(''), ours: compile('hgbuild') }
  })
  for (const each of cases) await folder.run('sh', '-ec', `mkdir ${each.folder}; cd ${each.folder}; ${each.setUp}`)
  await folder.assertRepeated(cases.map(({ ours }) => ours).join(' && '), cases.length)

  for (const each of cases) {
    await t.test(each.name, async () => {
      const object = `${each.folder}/a.o`
      const before = folder.take(object)
      await folder.run('sh', '-ec', `cd ${each.folder}; ${each.change}`)
      await folder.shell(each.plain)
      const expected = folder.take(object)
      assert.notDeepEqual(expected, before, 'the change matters')
      assert.equal(await folder.repeatedBy(each.ours), 0)
      assert.deepEqual(folder.take(object), expected)
    })
  }

  await t.test('an assembler in a directory that only another call has had in its PATH', async () => {
    await folder.run('sh', '-c', `mkdir bin; echo 'int x;' > x.c; echo 'int y;' > y.c`)
    const compile = (source: string) => `PATH=$PWD/bin:$PATH hgbuild gcc -c ${source}`
    await folder.assertRepeated('hgbuild gcc -c x.c', 1)
    await folder.assertRepeated(compile('y.c'), 1)
    assert.equal(await folder.repeatedBy(compile('x.c')), 1)
    const before = folder.take('x.o')
    await folder.run('sh', '-ec', OTHER_ASSEMBLER)
    assert.equal(await folder.repeatedBy(compile('x.c')), 0)
    assert.notDeepEqual(folder.take('x.o'), before)
  })

  await t.test('an output that becomes a symlink', async () => {
    folder.write('a.c', 'int a;\n')
    await folder.assertRepeated('hgbuild gcc -c a.c', 1)
    assert.equal(await folder.repeatedBy('ln -sf /dev/null a.o && hgbuild gcc -c a.c'), 0)
  })
})
