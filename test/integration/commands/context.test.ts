import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { ciJob } from '../../lab/ci-job.ts'
import { mustRun } from '../../lab/command.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { BIN, type BuildSettings, CommandProject, waitForNextRun } from './command-project.ts'

const skip = programsMissing('make', 'perl', 'gzip', 'setarch', 'script')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-commands-')))
let mesh: OracleMesh
before(async () => {
  if (!skip) mesh = await startOracleMesh('alone')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const PLAIN = { name: 'one that uses nothing', script: 'echo x > out' }

test('a variable of the session counts until runs that differed in it have agreed', { skip }, async () => {
  const hidden = {
    name: 'a hidden use',
    setup: "echo 'echo $GITHUB_SHA' | gzip -n > s.gz",
    script: 'gzip -dc s.gz | sh > out',
  }
  const project = new CommandProject(root, mesh, [PLAIN, hidden])
  await project.warm({ env: { GITHUB_SHA: 'a' } })
  await project.expect(2, { env: { GITHUB_SHA: 'a' } })
  assert.deepEqual((await project.expect(0, { env: { GITHUB_SHA: 'b' } })).reasons.toSorted(), [
    'differs',
    'second-run',
  ])
  await project.expect(1, { env: { GITHUB_SHA: 'c' } })
  await project.expect(0, { env: { SSH_TTY: '/dev/pts/1' }, tool: ['make', '-sk', '-j2'] })
  await project.expect(1, { env: { SSH_TTY: '/dev/pts/2', GITHUB_SHA: 'd' }, tool: ['make', '-sk', '-j3'] })
  await project.expect(0, { env: { ANY_OTHER: '1' } })
})

test('a variable that a command names always counts', { skip }, async () => {
  const isLast = 'test "$GITHUB_SHA" = last && echo yes || echo no'
  const rules = [
    { name: 'a script', script: `(${isLast}) > out` },
    { name: 'Perl', setup: `echo 'print $ENV{GITHUB_SHA} eq "last"' > p.pl`, script: 'perl p.pl > out' },
    { name: 'a script that it makes executable', setup: `echo '${isLast}' > gen`, script: 'chmod +x gen; ./gen > out' },
    {
      name: 'a template',
      setup: 'echo @GITHUB_SHA@ > v.h',
      script: `perl -pi -e 's/@(\\w+)@/$ENV{$1} eq "last"/e' v.h`,
    },
    PLAIN,
  ]
  const project = new CommandProject(root, mesh, rules)
  await project.warm({ env: { GITHUB_SHA: 'a' } })
  await project.expect(rules.length, { env: { GITHUB_SHA: 'a' } })
  await project.expect(0, { env: { GITHUB_SHA: 'b' } })
  await project.expect(1, { env: { GITHUB_SHA: 'last' } })
})

test('so does the answer of `uname`, and other facts count until runs have agreed', { skip }, async () => {
  const under = (...prefix: readonly string[]): BuildSettings => ({ tool: [...prefix, 'make', '-sk'] })
  const project = new CommandProject(root, mesh, [
    { name: 'the release', script: 'uname -r > /dev/null; : > out' },
    { name: 'the system', script: 'uname -s > out' },
    { name: 'a limit', script: 'ulimit -n > out' },
  ])
  await project.warm(under('env'))
  await project.expect(3, under('env'))
  const { reasons } = await project.expect(0, under('setarch', '--uname-2.6'))
  assert.deepEqual(reasons.toSorted(), ['first-run', 'second-run', 'second-run'])
  await waitForNextRun()
  await project.expect(2, under('setarch', '--uname-2.6'))
  await project.expect(0, under('prlimit', '--nofile=200'))
  await project.expect(2, under('prlimit', '--nofile=300'))
})

test('a terminal on standard input counts only if the answer can have an effect', { skip }, async () => {
  const atTerminal = (make: string): BuildSettings => ({ tool: ['script', '-qec', make, '/dev/null'] })
  const ignoring = [
    { name: 'forced', script: ': > a; mv -f a b; rm -rf b; : > out' },
    { name: 'Perl', script: "perl -e 'print 1' > out" },
    { name: 'the same terminal for messages', script: 'test -t 2; : > out' },
  ]
  const asking = [
    { name: 'a copy of it', script: 'test -t 3 3<&0; : > out' },
    { name: 'a possible prompt', script: ': > a; rm a; : > out' },
    { name: 'a prompt after all', script: ': > a; rm -f -I a; : > out' },
    { name: 'a script in Perl', script: "perl -e 'print -t STDIN' > out" },
    { name: 'another layer', script: "PERLIO=:unix perl -e 'print -t STDIN' > out" },
  ]
  const project = new CommandProject(root, mesh, [...ignoring, ...asking])
  await project.warm(atTerminal('exec make -sk'))
  await project.expect(ignoring.length + asking.length, atTerminal('exec make -sk'))
  await project.expect(ignoring.length, atTerminal('exec make -sk < /dev/null'))
})

test('the third CI job in a new container hits, with nothing but an archive', {
  skip: skip || labMissing(),
}, async () => {
  const asks = { name: 'the host', script: 'hostname > /dev/null; : > out' }
  const project = new CommandProject(root, mesh, [PLAIN, asks])
  const archive = join(root, 'archive')
  for (const [at, hits] of [0, 0, 1, 1].entries()) {
    const { hostName, variables } = ciJob(at)
    const node = await startLoopbackNode(root, `job-${at}`, { meshKey: '5a'.repeat(32) })
    const hg = (...args: readonly string[]) => mustRun([join(BIN, 'hg'), 'cache', ...args, archive], { env: node.env })
    try {
      if (at > 0) await hg('import')
      project.node = node
      const tool = ['unshare', '--uts', 'sh', '-c', `hostname ${hostName}; exec make -sk`]
      await project.expect(hits, { env: variables, tool })
      await hg('export', '--used')
    } finally {
      await stopLoopbackNodes([node])
    }
    if (at === 0) await waitForNextRun()
  }
})

/** Builds on a new node, which has only the archive of the job before. */
async function runJob(project: CommandProject, archive: string, number: number, settings?: BuildSettings) {
  const node = await startLoopbackNode(root, `${archive}-${number}`, { meshKey: '5a'.repeat(32) })
  const hg = (...args: readonly string[]) =>
    mustRun([join(BIN, 'hg'), 'cache', ...args, join(root, archive)], { env: node.env })
  try {
    if (number > 0) await hg('import')
    project.node = node
    const built = await project.ours(settings)
    await hg('export', '--used')
    return built
  } finally {
    await stopLoopbackNodes([node])
  }
}

test('a CI job does not observe a command that an earlier job could not cache', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'parent', script: 'cat /proc/$PPID/comm' }])
  for (const [number, parent] of ['run-command', 'make', 'make'].entries()) {
    const { outcome, reasons } = await runJob(project, 'refusals', number)
    assert.deepEqual([outcome.stdout, reasons], [`${parent}\n`, ['outside-input']])
  }
})

test('a CI job observes a command with ever new inputs only once they have stayed the same', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'copy', script: 'cat in > out' }])
  const jobs = [
    ['a', ['first-run']],
    ['b', ['first-run']],
    ['c', ['changing-inputs']],
    ['d', ['changing-inputs']],
    ['d', ['first-run']],
    ['d', ['second-run']],
    ['d', []],
  ] as const
  for (const [number, [input, reasons]] of jobs.entries()) {
    const built = await runJob(project, 'new-inputs', number, { change: () => `echo ${input} > in` })
    assert.deepEqual(built.reasons, reasons, `job ${number}`)
    await waitForNextRun()
  }
})

test('a CI job does not observe a command whose result could not leave an earlier job', { skip }, async () => {
  const project = new CommandProject(root, mesh, [
    { name: 'not cacheable', script: 'cat /proc/loadavg > /dev/null; echo x > out; echo $PPID' },
    { name: 'reads its output', script: 'cat ../rule0/out > out; echo $PPID' },
  ])
  const parentsIn = async (number: number) =>
    new Set((await runJob(project, 'unknown-origin', number)).outcome.stdout.match(/\d+/g)).size
  assert.equal(await parentsIn(0), 2, 'each observed command has a parent of its own')
  assert.equal(await parentsIn(1), 1, 'make is the parent of both')
})

for (const [name, secretly] of [
  ['a variable', `echo 'test -n "$API_TOKEN"' > in`],
  ['a protected file', 'echo : > in; chmod 600 in'],
] as const) {
  test(`a CI job learns nothing of the inputs of a run that has read a secret from ${name}`, { skip }, async () => {
    const project = new CommandProject(root, mesh, [{ name: 'copy', script: 'sh in > out' }])
    const run = async (number: number, change: string) =>
      (
        await runJob(project, name.replaceAll(' ', '-'), number, {
          change: () => change,
          env: { API_TOKEN: 'abcdefghijkl' },
        })
      ).reasons
    await run(0, 'echo : a > in')
    if (name === 'a variable') {
      await run(1, secretly)
      assert.deepEqual(await run(2, 'echo : c > in'), ['first-run'], 'no job has told of new inputs')
    } else {
      await run(1, 'echo : b > in')
      await run(2, secretly)
      assert.deepEqual(await run(3, secretly), ['changing-inputs'], 'no job has told of these inputs')
    }
  })
}
