import assert from 'node:assert/strict'
import {
  closeSync,
  fstatSync,
  lstatSync,
  mkdtempSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { mustRun, runCommand } from '../../lab/command.ts'
import { programsMissing } from '../../lab/support.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { BIN, CommandProject, type Rule, waitForNextRun } from './command-project.ts'

const skip = programsMissing('make', 'ninja', 'gcc', 'gfortran', 'perl')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-commands-')))
let mesh: OracleMesh
before(async () => {
  if (!skip) mesh = await startOracleMesh('trees')
})
after(async () => {
  await mesh?.stop()
  await mustRun(['chmod', '-R', 'u+rwX', root]) // Only root can empty a read-only directory.
  rmSync(root, { recursive: true, force: true })
})

const EFFECTS: readonly Rule[] = [
  { name: 'a file with a mode, and both streams', script: 'echo x > out; chmod 751 out; echo said; echo warned >&2' },
  { name: 'new directories', script: 'mkdir -p a/b; chmod 750 a; echo x > a/b/out; chmod 555 a/b' },
  { name: 'symlinks', setup: 'ln -s old link', script: 'echo x > out; ln -sf out link; ln -s nowhere dangling' },
  { name: 'a write through a symlink', setup: 'echo old > real; ln -s real link', script: 'echo new > link' },
  { name: 'removals', setup: 'mkdir -p d/e; touch d/e/f g', script: 'rm -r d g; echo x > out' },
  { name: 'a file in place of a directory', setup: 'mkdir d; touch d/f', script: 'rm -r d; echo x > d' },
  { name: 'a directory in place of a file', setup: 'touch d', script: 'rm d; mkdir d; echo x > d/f' },
  { name: 'an append', setup: 'echo one > log', script: 'echo two >> log; echo three >> log' },
  { name: 'an edit in place', setup: 'echo one > text', script: 'sed -i s/one/two/ text' },
  { name: 'only a mode', setup: 'echo x > tool', script: 'chmod +x tool; echo x > out' },
  { name: 'temporary files', script: 't=$(mktemp); echo x > $t; cp $t out.$$; mv out.$$ out; rm $t' },
  {
    name: 'empty and large files',
    script: ': > empty; head -c 300000 /dev/zero > zeros; seq 100000 | tr 0-9 a-j > large',
  },
  { name: 'more files than a result has outputs', script: 'for i in $(seq 80); do seq $i 1500 > out$i; done' },
  { name: 'a pipeline and a background job', script: '(echo x | tr x y > one) & echo z > two; wait' },
  {
    name: 'a new directory that is renamed',
    script: 'mkdir -p t.tmp/a; echo x > t.tmp/a/f; ln -s a t.tmp/l; mv t.tmp t',
  },
  {
    name: 'a directory that is replaced',
    setup: 'mkdir -p t/a; touch t/a/f t/old',
    script: 'mkdir -p n/a n/b; echo x > n/a/f; echo y > n/b/g; rm -r t; mv n t',
  },
  { name: 'a file that is overwritten', setup: 'seq 1000 > out', script: 'echo x > out' },
  { name: 'a file of several pieces', script: 'seq 1500000 | tr 0-9 a-j > large; mv large out' },
  { name: 'Node.js', script: `${process.execPath} -e 'console.log(1)' > out` },
  { name: 'an archive', setup: 'echo x > a.o', script: 'ar crD lib.a a.o' },
  {
    name: 'a Fortran module',
    setup: 'printf "module m\\ninteger :: n\\nend module\\n" > m.f90',
    script: 'gfortran -c m.f90',
  },
]

for (const [tool, rules] of [
  [['make', '-s'], EFFECTS],
  [['ninja', '-j1'], EFFECTS.slice(0, 2)],
] as const) {
  test(`a hit leaves all that a command of ${tool[0]} leaves`, { skip }, async () => {
    const project = new CommandProject(root, mesh, rules)
    assert.deepEqual(new Set((await project.expect(0, { tool })).reasons), new Set(['first-run']))
    await waitForNextRun()
    const { reasons, commands } = await project.ours({ tool })
    assert.deepEqual(new Set(reasons), new Set(['second-run']), JSON.stringify(commands.uncached))
    await project.expect(rules.length, { tool })
  })
}

test('the files that malloc reads only when threads compete do not change a key', { skip }, async () => {
  const files = '/sys/devices/system/cpu/online /proc/sys/vm/overcommit_memory'
  const toss = `od -An -N1 -tu1 /dev/urandom`
  const script = `nproc > out; if [ $(${toss}) -lt 128 ]; then ${files.replaceAll(/\S+/g, ': < $&;')} fi`
  const rules = Array.from({ length: 12 }, (_, at) => ({ name: `toss ${at}`, script }))
  const project = new CommandProject(root, mesh, rules)
  await project.warm()
  await project.expect(rules.length)
})

const SOURCE = `mkdir first second; echo '#define N 1' > second/n.h; printf '#include "n.h"\\nint n = N;\\n' > a.c`
const COMPILE = 'gcc -Ifirst -Isecond -MD -c a.c; mv a.d a.deps'

const INPUTS: readonly (Rule & { readonly change: string })[] = [
  { name: 'contents', setup: 'echo a > in', script: 'cat in > out', change: 'echo b > in' },
  { name: 'a missing file', script: 'ls in > out 2>&1 || :', change: 'touch in' },
  { name: 'a missing directory', script: 'cat d/in > out 2>/dev/null || :', change: 'mkdir d; echo a > d/in' },
  { name: 'a listing', setup: 'mkdir d', script: 'echo d/* > out', change: 'touch d/new' },
  { name: 'a listing beside the output', script: 'touch out; echo * > out', change: 'touch new' },
  { name: 'a symlink', setup: 'echo a > a; echo b > b; ln -s a in', script: 'cat in > out', change: 'ln -sf b in' },
  {
    name: 'a symlink on the way',
    setup: 'mkdir a b; echo a > a/f; echo b > b/f; ln -s a d',
    script: 'cd d; cat f > ../out',
    change: 'ln -sfn b d',
  },
  { name: 'a mode', setup: 'touch in', script: 'stat -c %a in > out', change: 'chmod +x in' },
  { name: 'a size', setup: 'touch in', script: 'test -s in && echo full > out || : > out', change: 'echo a > in' },
  { name: 'what it appends to', setup: 'echo a > log', script: 'echo b >> log; cp log out', change: 'echo c > log' },
  { name: 'what it edits', setup: 'echo a > text', script: 'sed -i s/a/b/ text', change: 'echo aa > text' },
  { name: 'the mode of what it overwrites', setup: 'touch out', script: 'echo a > out', change: 'chmod +x out' },
  { name: 'a hard link to its output', setup: 'touch out', script: 'echo a > out', change: 'ln out other' },
  { name: 'a temporary name in use', script: 'echo a > tmp; cp tmp out; rm tmp', change: 'touch tmp' },
  {
    name: 'an interpreter',
    setup: 'cp /bin/cat shell; printf "#!./shell\\n" > tool; chmod +x tool',
    script: './tool > out',
    change: 'cp /bin/echo shell',
  },
  { name: 'a header of an inner compile', setup: SOURCE, script: COMPILE, change: "echo '#define N 2' > second/n.h" },
  { name: 'a header that hides another', setup: SOURCE, script: COMPILE, change: "echo '#define N 3' > first/n.h" },
  {
    name: 'an object of an inner link',
    setup: 'echo "int main(void) { return 1; }" > a.c; gcc -c a.c',
    script: 'gcc a.o -o program',
    change: 'gcc -O2 -c a.c',
  },
]

test('a command runs again after a change to any kind of input, and hits when that is undone', { skip }, async () => {
  const project = new CommandProject(root, mesh, INPUTS)
  await project.warm()
  await project.expect(INPUTS.length)
  await project.expect(0, { change: (rule) => INPUTS.find((each) => each === rule)?.change })
  await project.expect(INPUTS.length)
})

test('a command whose inputs change in every build is observed again when they stay the same', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'copy', script: 'cat in > out' }])
  const reasonsWith = async (...inputs: readonly string[]) => {
    const reasons: string[] = []
    for (const input of inputs) {
      await waitForNextRun()
      reasons.push((await project.ours({ change: () => `echo ${input} > in` })).reasons[0] ?? 'hit')
    }
    return reasons
  }
  assert.deepEqual(await reasonsWith('a', 'b', 'c'), ['first-run', 'first-run', 'changing-inputs'])
  assert.deepEqual(await reasonsWith('d', 'd', 'd', 'd'), ['changing-inputs', 'first-run', 'second-run', 'hit'])
  assert.deepEqual(await reasonsWith('e', 'd', 'f'), ['first-run', 'hit', 'first-run'])
})

test('an observed command sees the cores that it sees plainly, also after the tracer has left', { skip }, async () => {
  const allowed = 'sed -n "s/^Cpus_allowed_list://p" /proc/$$/status'
  const project = new CommandProject(root, mesh, [
    { name: 'asks', script: 'for i in $(seq 50); do nproc; (nproc); done > out' },
    { name: 'chooses', script: `taskset -c $(taskset -cp $$ | grep -o '[0-9]*$') sh -c 'cat /dev/null; nproc' > out` },
    { name: 'is no longer observed', script: `${allowed} > /dev/null; ${allowed} > out` },
  ])
  assert.deepEqual((await project.expect(0)).reasons.toSorted(), ['first-run', 'first-run', 'outside-input'])
})

test('a compile within a command goes to a peer, and the command then hits without it', { skip }, async () => {
  const project = new CommandProject(root, mesh, [
    { name: 'compile', setup: `${SOURCE}; echo 'int other;' >> a.c`, script: COMPILE },
  ])
  const jobsOf = async (HG_BUILD: string) => {
    await project.ours({ env: { HG_BUILD } })
    return (await mesh.jobsOf(HG_BUILD)).map(({ peer, cache }) => (cache ? 'cache' : peer ? 'peer' : 'local'))
  }
  assert.deepEqual(await jobsOf('first'), ['peer'])
  await waitForNextRun()
  assert.deepEqual(await jobsOf('second'), ['cache'])
  assert.deepEqual(await jobsOf('third'), [])
})

test('a compile that would run untouched, as one of HIP does, is cached as a command', {
  skip: skip || programsMissing('clang++-19'),
}, async () => {
  const compile = 'clang++-19 -x hip --offload-arch=gfx906 -nogpulib -nogpuinc -O2 -c a.hip'
  const source = '#include "n.h"\\n__attribute__((device)) int scale(int x) { return N * x; }\\n'
  const setup = `printf '${source}' > a.hip; echo '#define N 2' > n.h; printf 'a.o:\\n\\t${compile}\\n' > Makefile`
  const project = new CommandProject(root, mesh, [{ name: 'HIP', setup, script: '' }])
  const tool = ['make', '-s', '-C', 'rule0']
  await project.warm({ tool })
  await project.expect(1, { tool })
  await project.expect(0, { tool, change: () => "echo '#define N 3' > n.h" })
})

test('a command that asks for a terminal gets the real one, and has results of its own for it', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'colours', script: 'test -t 2 && echo colour >&2; : > out' }])
  await project.warm()
  const atTerminal = await project.expect(0, { stderr: 'terminal' })
  assert.match(atTerminal.outcome.stderr, /colour/)
  await waitForNextRun()
  await project.expect(0, { stderr: 'terminal' })
  await project.expect(1, { stderr: 'terminal' })
  await project.expect(1)
})

test('a hit leaves a file alone if the command does, and gives the others their times in order', { skip }, async () => {
  const steps = [
    'echo x > d/f',
    'echo x >> log',
    'echo x > z',
    'ln -s z link',
    'echo x > old/f',
    'touch e',
    'echo x > a',
  ]
  const script = `echo same > new; cmp -s new kept || mv new kept; rm -f new; ${steps.join('; sleep 0.02; ')}`
  const setup = 'echo same > kept; mkdir d e old; touch log old/f; touch -d @1000 kept d e old'
  const project = new CommandProject(root, mesh, [{ name: 'times', setup, script }])
  await project.warm()
  await project.expect(1)
  const timeOf = (name: string) => lstatSync(join(project.cwd, 'rule0', name), { bigint: true }).mtimeNs
  assert.deepEqual(['kept', 'old'].map(timeOf), [10n ** 12n, 10n ** 12n])
  const inOrder = ['d', 'log', 'z', 'link', 'old/f', 'e', 'a']
  assert.deepEqual(
    inOrder.toReversed().sort((one, other) => Number(timeOf(one) - timeOf(other))),
    inOrder,
  )
})

test('holes stay holes, and count for no limit', { skip }, async () => {
  const script =
    'truncate -s 600M image; echo x | dd of=image bs=1M seek=7 conv=notrunc status=none; mv image .ninja_image'
  const project = new CommandProject(root, mesh, [{ name: 'image', script }]) // The comparison leaves that name out.
  const seen = () => {
    const file = openSync(join(project.cwd, 'rule0/.ninja_image'), 'r')
    const [{ size, blocks }, bytes] = [fstatSync(file), Buffer.alloc(3)]
    readSync(file, bytes, 0, bytes.length, 7 * 1024 * 1024)
    closeSync(file)
    return { size, blocks, bytes }
  }
  await project.warm()
  const ofRun = seen()
  assert.equal((await project.ours()).commands.cached, 1)
  assert.deepEqual(seen(), ofRun)
})

test('--verify, --no-cache and --recache run a command, and withdraw a result that differs', { skip }, async () => {
  // A dependence on a file's time is a documented limit, and so gives a wrong result on purpose.
  const project = new CommandProject(root, mesh, [
    { name: 'time', setup: 'touch -d @1000 in', script: 'stat -c %Y in > out' },
  ])
  for (const [at, option] of ['--verify', '--no-cache', '--recache'].entries()) {
    const [env, change] = [{ ROUND: option }, () => `touch -d @${3000 + at} in`]
    await project.warm({ env })
    assert.deepEqual((await project.expect(0, { env, options: [option] })).reasons, ['cache-off'])
    await project.expect(1, { env })
    await project.expect(0, { env, options: [option], change })
    await project.expect(0, { env, change })
  }
})

test('a shell that only starts a compile is not a command, whatever its options are', { skip }, async () => {
  const cwd = mkdtempSync(join(root, 'shell-'))
  writeFileSync(join(cwd, 'a.c'), 'const char *name = NAME;\n')
  writeFileSync(join(cwd, 'Makefile'), `all:\n\tgcc -DNAME='"a"' -c a.c\n\techo a > out\n`)
  const env = { ...machineEnvironment(), ...mesh.env }
  for (const flags of ['-c', '-ec', '-e -c']) {
    const build = [join(BIN, 'hgbuild'), '--cache-commands', 'make', '-s', `.SHELLFLAGS=${flags}`]
    const { stderr } = await runCommand(build, { cwd, env })
    assert.match(stderr, /1 compile\b.* 1 other command /, flags)
  }
})
