import assert from 'node:assert/strict'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { runCommand } from '../../lab/command.ts'
import { nodeListens } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { HGBUILD, RepeatFolder, UNCHECKED } from './repeat-folder.ts'

// changed-inputs.test.ts changes the inputs that observed compiles have in common with all others.

const skip = (process.platform !== 'linux' && 'only Linux has the observer') || programsMissing('gcc', 'clang-19')

const PLUGIN = `#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
int plugin_is_GPL_compatible;
int plugin_init(void) {
  char *name = getenv("SHOW"), *value = name ? getenv(name) : NULL, real[4096];
  if (value) fprintf(stderr, "the value '%s'\\n", value);
  DIR *listed = opendir("listed");
  while (listed && readdir(listed)) fputs("an entry\\n", stderr);
  if (realpath("link", real)) fprintf(stderr, "%s\\n", real);
  if (isatty(1)) fputs("a terminal\\n", stderr);
  return 0;
}
`
/** gcc ends the command of an assembler with its output and its input. */
const ASSEMBLER = `#include <stdio.h>
int main(int count, char **args) {
  FILE *object = fopen(args[count - 2], "w");
  return fputs("another object", object) < 0 || fclose(object);
}
`
const WITH_PLUGIN = 'gcc -fplugin=../plugin.so'
const INCLUDES_DATA = `echo '__asm__(".include \\"data.s\\"");' > a.c`

/** Each has a shell command that makes inputs, and a change after which the result differs. `env` holds variables. */
const CHANGES: Readonly<Record<string, { setUp: string; compiler: string; change: string }>> = {
  'a file that only the assembler reads': {
    setUp: `mkdir 1; echo .byte 1 > 1/data.s; ${INCLUDES_DATA}`,
    compiler: 'gcc -Wa,-I1',
    change: 'echo .byte 2 > 1/data.s',
  },
  'a path at which only the assembler has looked': {
    setUp: `mkdir 1 2; echo .byte 1 > 2/data.s; ${INCLUDES_DATA}`,
    compiler: 'gcc -Wa,-I1,-I2',
    change: 'echo .byte 2 > 1/data.s',
  },
  'a file so large that the plan waits for its digest': {
    setUp: `printf '%5000000s\\n.byte 1\\n' '' > data.s; ${INCLUDES_DATA}`,
    compiler: 'gcc -Wa,-I.',
    change: 'sed -i s/1/2/ data.s',
  },
  'the time of a file whose contents count too': {
    setUp: `touch -t 200101010000 b.h; echo '#pragma GCC dependency "b.h"' > a.c; touch -t 200201010000 a.c`,
    compiler: 'gcc --signed-char',
    change: 'touch -t 200301010000 b.h',
  },
  'a response file that only a stage reads': {
    setUp: 'echo -DNAME=a > options',
    compiler: 'gcc -Wp,@options',
    change: 'echo -DNAME=b > options',
  },
  'a specs file': {
    setUp: `printf '*cc1_options:\\n+ -DNAME=a\\n\\n' > specs`,
    compiler: 'gcc --signed-char -specs=./specs',
    change: 'sed -i s/=a/=b/ specs',
  },
  'a configuration file': {
    setUp: 'echo -DNAME=a > a.cfg',
    compiler: 'clang-19 --signed-char --config ./a.cfg',
    change: 'echo -DNAME=b > a.cfg',
  },
  'the mode of a stage that was passed over': {
    setUp: 'cp ../assembler as; chmod -x as',
    compiler: 'gcc --signed-char -B./',
    change: 'chmod +x as',
  },
  'the mode of a stage that has run': {
    setUp: 'cp ../assembler as',
    compiler: 'gcc --signed-char -B./',
    change: 'chmod -x as',
  },
  'the names in a directory': { setUp: 'mkdir listed', compiler: WITH_PLUGIN, change: 'touch listed/new' },
  'a symlink that is only resolved': {
    setUp: 'mkdir 1 2; ln -s 1 link',
    compiler: WITH_PLUGIN,
    change: 'ln -sfn 2 link',
  },
  'the value of a variable': {
    setUp: 'echo SHOW=OWN OWN=1 > env',
    compiler: WITH_PLUGIN,
    change: 'echo SHOW=OWN OWN=2 > env',
  },
  'a variable that was unset': {
    setUp: 'echo SHOW=OWN > env',
    compiler: WITH_PLUGIN,
    change: 'echo SHOW=OWN OWN= > env',
  },
  'a variable that was empty': {
    setUp: 'echo SHOW=OWN OWN= > env',
    compiler: WITH_PLUGIN,
    change: 'echo SHOW=OWN > env',
  },
}

test('the launcher of an observed compile notices a change of', { skip }, async (t) => {
  const folder = new RepeatFolder(t, { 'plugin.c': PLUGIN, 'assembler.c': ASSEMBLER }, { ...UNCHECKED, HG_QUIET: '1' })
  await folder.run('gcc', '-shared', '-fPIC', 'plugin.c', '-o', 'plugin.so')
  await folder.run('gcc', 'assembler.c', '-o', 'assembler')
  const prepare = (name: string, setUp: string) =>
    folder.run('sh', '-ec', `mkdir ${name}; cd ${name}; : > env; echo 'int NAME;' > a.c; ${setUp}`)
  const compile = (name: string, compiler: string) => `(cd ${name} && env $(cat env) ${compiler} -c a.c 2> said)`
  const outputsOf = (name: string) => folder.take(`${name}/a.o`, `${name}/said`)

  const cases = Object.entries(CHANGES).map(([title, steps], at) => ({ title, ...steps, name: `case${at}` }))
  for (const { name, setUp } of cases) await prepare(name, setUp)
  const all = cases.map(({ name, compiler }) => compile(name, `hgbuild ${compiler}`))
  await folder.assertRepeated(all.join(' && '), cases.length)

  for (const { title, name, compiler, change } of cases) {
    await t.test(title, async () => {
      const repeated = outputsOf(name)
      await folder.shell(compile(name, compiler))
      assert.deepEqual(repeated, outputsOf(name))
      await folder.run('sh', '-ec', `cd ${name}; ${change}`)
      await folder.shell(compile(name, compiler))
      const expected = outputsOf(name)
      assert.notDeepEqual(expected, repeated, 'the change matters')
      assert.equal(await folder.repeatedBy(compile(name, `hgbuild ${compiler}`)), 0)
      assert.deepEqual(outputsOf(name), expected)
    })
  }

  await t.test('nothing in a fresh clone, which lacks the outputs', async () => {
    const clone = `rm -rf clone; mkdir clone; echo '#include "a.h"' > clone/a.c; echo 'int a;' > clone/a.h`
    const compiles = ['gcc', 'clang-19'].map((cc) =>
      compile('clone', `hgbuild ${cc} --signed-char -MD -MF ${cc}.d -o ${cc}.o`),
    )
    await folder.assertRepeated([clone, ...compiles].join(' && '), 2)
  })

  await t.test('the ID of its build, if it reads that', async () => {
    await prepare('id', 'echo SHOW=HG_BUILD > env')
    await folder.assertRepeated(compile('id', `HG_BUILD=first hgbuild ${WITH_PLUGIN}`), 0)
    assert.equal(await folder.repeatedBy(compile('id', `HG_BUILD=second hgbuild ${WITH_PLUGIN}`)), 0)
    assert.equal(folder.read('id/said'), "the value 'second'\n")
  })

  await t.test('its streams', async () => {
    await prepare('streams', ':')
    const command = compile('streams', `hgbuild ${WITH_PLUGIN}`)
    await folder.assertRepeated(command, 1)
    const env = { ...folder.env, PATH: `${dirname(HGBUILD)}:${folder.env['PATH']}` }
    const { repeated } = await folder.stats()
    await runCommand(['sh', '-c', `${command} >&2`], { cwd: folder.path, env, stderr: 'terminal' })
    assert.equal(folder.read('streams/said'), 'a terminal\n')
    assert.equal((await folder.stats()).repeated, repeated)
  })

  await t.test('the node, if it asks the processor', async () => {
    await prepare('native', ':')
    const [native, portable] = ['-mtune=native', ''].map((option) =>
      compile('native', `hgbuild gcc --signed-char ${option}`),
    ) as [string, string]
    await folder.assertRepeated(`${native} && ${portable}`, 2)
    await folder.stopNode()
    await folder.startNode()
    await nodeListens(folder)
    assert.deepEqual([await folder.repeatedBy(native), await folder.repeatedBy(portable)], [0, 1])
  })
})
