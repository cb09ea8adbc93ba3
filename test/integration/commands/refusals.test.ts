import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { UNCACHED_COMMANDS_MAX } from '../../../src/execution/calls/command-log.ts'
import { mustRun, runCommand } from '../../lab/command.ts'
import { programsMissing } from '../../lab/support.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { CommandProject, type Rule, waitForNextRun } from './command-project.ts'

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')
const skip = programsMissing('make', 'gcc', 'gdb', 'perl', 'flock', 'strace')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-commands-')))
const elsewhere = join(root, 'elsewhere')
let mesh: OracleMesh
before(async () => {
  mkdirSync(elsewhere)
  if (!skip) mesh = await startOracleMesh('alone')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const LEAKING = `echo 'void *malloc(unsigned long); int main(void) { for (int i = 0; i < 9; i++) malloc(7); }' > a.c; gcc -fsanitize=address a.c`
const TRACER = `sed -n 's/^TracerPid:.//p' /proc/self/status`

type Refused = Rule & { readonly reason: string }

/** Each also has an output, so that only its own reason keeps it out of the cache. */
const REFUSED: readonly Refused[] = [
  { name: 'a failure', reason: 'failed', script: 'echo broken >&2; exit 3' },
  { name: 'a signal', reason: 'failed', script: 'kill -TERM $$' },
  { name: 'a killed step', reason: 'trouble', script: "(sh -c 'kill -KILL $$' | cat) 2> /dev/null" },
  {
    name: 'a lack of memory',
    reason: 'trouble',
    script: "(ulimit -v 50000; perl -e '$x = 1 x 1e9 . $$' || :) 2> /dev/null",
  },
  { name: 'free space', reason: 'outside-input', script: 'df . > /dev/null' },
  { name: 'another process', reason: 'outside-input', script: 'test -d /proc/1 || :' },
  { name: 'waiting input', reason: 'outside-input', script: "bash -c 'read -t 0 || :'" },
  { name: 'the time of a new file', reason: 'special-output', setup: 'touch in', script: 'cp -p in copy' },
  { name: 'a moved file', reason: 'special-output', setup: 'touch in', script: 'mv in moved' },
  { name: 'a write elsewhere', reason: 'writes-elsewhere', script: `echo x > ${elsewhere}/file` },
  { name: 'standard input', reason: 'outside-input', script: 'cat > copy' },
  { name: 'a file of the kernel', reason: 'outside-input', script: 'cat /proc/uptime > /dev/null' },
  { name: 'a pipe', reason: 'outside-input', setup: 'mkfifo pipe', script: 'exec 3<> pipe' },
  { name: 'the network', reason: 'side-effect', script: "perl -e 'socket(my $s, 2, 1, 0)'" },
  { name: 'a lock', reason: 'side-effect', script: 'flock lock true' },
  { name: 'a signal to make', reason: 'side-effect', script: 'kill -0 $PPID' },
  { name: 'a daemon', reason: 'outlives', script: 'sleep 2 > /dev/null 2>&1 &' },
  { name: 'a hard link', reason: 'special-output', script: 'echo x > a; ln a b' },
  { name: 'an old time', reason: 'special-output', script: 'touch -d @1000 old' },
  { name: 'a moved directory', reason: 'special-output', setup: 'mkdir a; touch a/f', script: 'mv a b' },
  {
    name: 'a thread that starts a program',
    reason: 'unobservable',
    setup: `echo 'void *run(void *a) { execl("/bin/true", "true", a); }
      int main() { long t; pthread_create(&t, 0, run, 0); for (;;) getppid(); }' | gcc -std=c89 -w -xc - -pthread`,
    script: './a.out',
  },
  { name: 'a debugger', reason: 'any', script: "gdb -q -batch -ex run /bin/true 2>&1 | grep -c 'exited normally'" },
  { name: 'LeakSanitizer', reason: 'any', setup: LEAKING, script: "./a.out 2>&1 | grep -c 'detected memory leaks'" },
  {
    name: 'a privileged program',
    reason: 'unobservable',
    setup: 'cp /bin/sed .; chmod u+s sed',
    script: `./${TRACER}`,
  },
  { name: 'a failed inner compile', reason: 'inner-call', setup: 'echo "int a(" > a.c', script: 'gcc -c a.c || :' },
]

test('a command that cannot be cached works as it does plainly, and `hg why` has the reason', { skip }, async () => {
  let printed = ''
  for (let at = 0; at < REFUSED.length; at += UNCACHED_COMMANDS_MAX)
    printed += await assertRefused(REFUSED.slice(at, at + UNCACHED_COMMANDS_MAX))
  assert.equal(printed, '1\n1\n0\n', 'gdb and LeakSanitizer have worked, and the privileged program had no tracer')
})

/** Resolves to what the first build has printed. */
async function assertRefused(refused: readonly Refused[]): Promise<string> {
  const rules = refused.map((rule) => ({ ...rule, script: `echo x > out\n${rule.script}` }))
  const project = new CommandProject(root, mesh, rules)
  const { commands, outcome } = await project.expect(0)
  for (const [at, { name, reason }] of refused.entries()) {
    const found = commands.uncached.find(({ command }) => command === `sh -e rule${at}.sh`)?.reason
    // Which of a program's many unusual calls comes first depends on its version.
    if (reason === 'any') assert.match(found ?? '', /^(?:unobservable|outside-input|side-effect)$/, name)
    else assert.equal(found, reason, name)
  }
  await waitForNextRun()
  await project.expect(0)
  await project.expect(0)
  return outcome.stdout
}

test('random bytes, a process ID and the time are never reused', { skip }, async () => {
  const scripts = ['head -c 16 /dev/urandom > out', 'echo $$ > out', 'date +%s > out']
  const project = new CommandProject(
    root,
    mesh,
    scripts.map((script) => ({ name: script, script })),
  )
  const seen = new Set<string>()
  for (let build = 1; build <= 4; build += 1) {
    const { commands, reasons } = await project.ours()
    assert.equal(commands.cached, 0)
    // Around midnight, the first two runs of `date` do not contradict each other.
    if (build > 2) assert.deepEqual(reasons, ['differs', 'differs', 'differs'])
    for (const at of scripts.keys()) seen.add(readFileSync(join(project.cwd, `rule${at}/out`), 'latin1'))
    await waitForNextRun()
  }
  assert.equal(seen.size, 4 * scripts.length)
})

test('a command that cannot be cached is no longer observed, until --recache', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'parent', script: 'cat /proc/$PPID/comm' }])
  const parent = async (...options: readonly string[]) => (await project.ours({ options })).outcome.stdout
  assert.equal(await parent(), 'run-command\n')
  assert.equal(await parent(), 'make\n')
  assert.equal(await parent('--recache'), 'run-command\n')
})

test('with HG_CACHE_COMMANDS=off, make starts its commands directly', { skip }, async () => {
  const cwd = mkdtempSync(join(root, 'off-'))
  writeFileSync(join(cwd, 'Makefile'), 'all: ; cat Makefile\n')
  const started = (value: string) =>
    mustRun([HGBUILD, '-q', 'strace', '-fqq', '-o|cat', '-etrace=execve', 'make'], {
      cwd,
      env: { ...machineEnvironment(), ...mesh.env, HG_CACHE_COMMANDS: value },
    })
  assert.match(await started('on'), /execve\("[^"]*run-command"/)
  assert.doesNotMatch(await started('off'), /run-command/)
})

test('tests always run', { skip }, async () => {
  const project = new CommandProject(root, mesh, [{ name: 'a test', script: 'echo passed > result' }])
  await project.warm()
  await project.expect(1)
  assert.deepEqual((await project.expect(0, { tool: ['make', '-sk', 'check'] })).reasons, ['test-or-install'])
})

test('the commands of an inner make are cached in its place', { skip }, async () => {
  const setup = `printf 'out:\\n\\tsh -e ../rule1.sh\\n' > Makefile; mkdir rule1`
  const rules = [
    { name: 'outer', setup, script: 'make -s' },
    { name: 'inner', script: 'echo x > out' },
  ]
  const project = new CommandProject(root, mesh, rules)
  await project.warm()
  assert.equal((await project.expect(2)).commands.count, 2)
})

test('make reports a missing program itself, and runs a script without `#!`', { skip }, async () => {
  const makefile = `all: a b c\\na:\\n\\tno-such-program\\nb:\\n\\t./script\\nc:\\n\\t./orphan\\n`
  const setup = `printf '${makefile}' > Makefile; echo 'echo x > out' > script; echo '#!/no/shell' > orphan; chmod +x script orphan`
  const project = new CommandProject(root, mesh, [{ name: 'odd programs', setup, script: '' }])
  const { outcome } = await project.expect(0, { tool: ['make', '-sk', '-C', 'rule0'] })
  assert.match(outcome.stderr, /no-such-program: No such file/)
})

const WAITS_FOR_EVENT = `#include <sys/epoll.h>
#include <unistd.h>
int main(void) { struct epoll_event event; if (fork() == 0) return usleep(100000); return epoll_wait(epoll_create1(0), &event, 1, 500); }`

test('an ignored signal interrupts no call', {
  skip: skip || (process.arch !== 'x64' && 'only x86-64 can restart it'),
}, async () => {
  const setup = `echo '${WAITS_FOR_EVENT}' > a.c; gcc a.c`
  const project = new CommandProject(root, mesh, [{ name: 'epoll', setup, script: './a.out; echo x > out' }])
  assert.deepEqual((await project.expect(0)).reasons, ['first-run'])
})

test('a signal to the whole build reaches a command once', { skip }, async () => {
  const counts = `$SIG{INT} = sub { $n++ }; kill "INT", 0; select(undef, undef, undef, 0.1) for 1..15; open(F, ">out"); print F $n`
  const project = new CommandProject(root, mesh, [{ name: 'Ctrl-C', script: `exec perl -e '${counts}'` }])
  await project.ours()
  assert.equal(readFileSync(join(project.cwd, 'rule0/out'), 'utf8'), '1')
})

test('under ninja, a command leads its process group', { skip: skip || programsMissing('ninja') }, async () => {
  const ninja = `rule r\\n  command = sleep 9 & trap "" TERM; kill -TERM -$$$$ && echo x > out\\nbuild out: r\\n`
  const project = new CommandProject(root, mesh, [
    { name: 'group', setup: `printf '${ninja}' > build.ninja`, script: '' },
  ])
  const { outcome, commands } = await project.expect(0, { tool: ['ninja', '-C', 'rule0'] })
  assert.deepEqual([outcome.exitCode, commands.count], [0, 1])
})

test('make says of a crash what it says plainly, and the core dump is that of the command', { skip }, async () => {
  const cwd = mkdtempSync(join(root, 'crash-'))
  writeFileSync(join(cwd, 'Makefile'), 'all: ; kill -SEGV $$$$\n')
  const crash = async (...prefix: readonly string[]) => {
    const env = { ...machineEnvironment(), ...mesh.env }
    const { stderr } = await runCommand(['sh', '-c', 'ulimit -c $(ulimit -Hc); exec "$@"', 'sh', ...prefix, 'make'], {
      cwd,
      env,
    })
    const dumps = readdirSync(cwd)
      .filter((name) => name !== 'Makefile')
      .map((name) => join(cwd, name))
    const areOurs = dumps.map((path) => !readFileSync(path).includes('kill -SEGV'))
    for (const path of dumps) rmSync(path)
    return { stderr, areOurs }
  }
  assert.deepEqual(await crash(HGBUILD, '-q', '--cache-commands'), await crash())
})

/** Submits one request with the operation that its argument gives. A kernel without io_uring takes none. */
const USES_RING = `#include <linux/io_uring.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int count, char **args) {
  struct io_uring_params params = {0};
  int ring = syscall(SYS_io_uring_setup, 4, &params);
  if (ring < 0) return write(1, "none", 4) < 0;
  struct io_uring_sqe *requests = mmap(0, 4 * sizeof *requests, PROT_READ | PROT_WRITE, MAP_SHARED, ring, IORING_OFF_SQES);
  requests->opcode = atoi(args[1]);
  return syscall(SYS_io_uring_enter, ring, 1, 0, 0, 0, 0) < 0;
}`

test('io_uring may serve only to watch descriptors', { skip }, async () => {
  const [EPOLL_CTL, OPENAT] = [29, 18]
  const setup = `echo '${USES_RING}' > a.c; gcc a.c`
  const rules = [EPOLL_CTL, OPENAT].map((operation) => ({
    name: 'ring',
    setup,
    script: `./a.out ${operation}; echo x > out`,
  }))
  const { commands, outcome } = await new CommandProject(root, mesh, rules).expect(0)
  const reasons = commands.uncached.map(({ command, reason }) => `${command} ${reason}`).sort()
  const second = outcome.stdout === '' ? 'unobservable' : 'first-run'
  assert.deepEqual(reasons, ['sh -e rule0.sh first-run', `sh -e rule1.sh ${second}`])
})
