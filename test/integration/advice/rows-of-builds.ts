import { availableParallelism } from 'node:os'
import { SLOW } from '../../lab/slow-tests.ts'
import { programsMissing } from '../../lab/support.ts'
import { BROKEN_WORKER, JOIN, MET, OWN_MESH, type Row, row } from './row.ts'

const makefile = (...lines: readonly string[]) => `cat > Makefile <<'END'\n${lines.join('\n')}\nEND\n`
const explained = (command: string) => `hgbuild ${command}; hg why`
/** A result is reused only if its two runs are more than a second apart. */
const thrice = (command: string) =>
  `for _ in 1 2 3; do rm -f out; sleep 1.1; ${command} >said 2>&1; done; cat said; hg why`
const COMMANDS = thrice('hgbuild --cache-commands make -s')
const COMMAND_HIT = /1 other command \(1 cached\)/
/** A command that needs hardly any CPU time is not cached. */
const WORK = "awk 'BEGIN { for (i = 0; i < 3e6; i++) sum += i }'"
const command = (recipe: string) => makefile('out:', `\t${WORK}; ${recipe}`)

const slowSources = (count: number, ms: number) =>
  `slow ${ms} s{1..${count}}.cc\n${makefile('all: $(patsubst %.cc,%.o,$(wildcard s*.cc))')}`
const SLOW_SOURCES = slowSources(8, 300)
const ONE_CORE = availableParallelism() < 2 && 'needs two cores'
const UNSEEN_MAKE = 'unseen build /usr/bin/make'
const ADVISED_JOBS = `hg why | grep -o '\`-j[0-9]*' | tr -d '\`' > jobs`
/** Such advice depends on the times of a build's steps, which other tests would distort. */
const TIMED = { skip: SLOW }
const MANY_SOURCES = slowSources(12, 1000)
const MANY_JOBS = explained('--no-cache make -sB -j12')
const ON_SMALL_WORKER = {
  ...OWN_MESH,
  setUp: `${MANY_SOURCES}UNDER=$FULL_PRIORITY start pc --slots 1; ${JOIN}; ${MET}`,
  gain: /\d+ on laptop/,
}

const editsWith = (hgbuild: string) =>
  `for _ in 1 2 3; do edit a.cc; ${hgbuild} clang++ -std=c++17 -c a.cc; sleep 5; done; hg why a.cc`

/** Advice in the summary, and in `hg why` for a whole build. They use the last build, so they must not run at once. */
export const BUILD_ROWS: readonly Row[] = [
  row(
    ['summary/prefix-compiler', 'change/route-compilers'],
    explained('./build -sB'),
    `hgbuild ./build -sB CC="hgbuild /usr/bin/gcc"`,
    {
      setUp: `${UNSEEN_MAKE}; ${makefile('CC = /usr/bin/gcc', 'all: a.o ; sleep 1')}`,
      gain: /1 compile: 1 on pc/,
    },
  ),
  row('summary/cmake-launcher', `edit; hgbuild ./build -s`, `edit; hgbuild ./build -s`, {
    setUp: `printf 'project(p C)\\nadd_library(a a.c)\\n' > CMakeLists.txt; cmake -Wno-dev .; ${UNSEEN_MAKE}`,
    follow: 'cmake -DCMAKE_C_COMPILER_LAUNCHER=hgbuild -DCMAKE_CXX_COMPILER_LAUNCHER=hgbuild .',
    gain: /1 compile: 1 on pc/,
    skip: programsMissing('cmake'),
  }),
  ...['bear -- make -s a.o', `sh -c 'bear -- make -s a.o'`, `nice bear -- make -s a.o CC='hgbuild gcc'`].map(
    (command) =>
      row(
        'summary/replace-bear',
        `hgbuild ${command}`,
        'rm a.o *.json; hgbuild --compile-commands compile_commands.json make -s a.o; cat *.json',
        { gain: /1 compile: 1 on pc.*"file": ".*a\.c"/s, skip: programsMissing('bear') },
      ),
  ),
  row(
    'summary/share-cache',
    'for d in one two; do (cd $d; hgbuild make -s CFLAGS=-g a.o; hg cache flush); done',
    'for d in one two; do (cd $d; hgbuild make -sB CFLAGS="-g $(hg cache share 2>&1 | grep -om1 -e "-fdebug-prefix-map=/[[:alnum:]/=_.-]*" | head -n 1)" a.o; hg cache flush); done',
    {
      setUp: 'for d in one two; do mkdir -p $d/.git; cp a.c $d; echo all: > $d/Makefile; done',
      gain: /1 compile: 1 cached/,
    },
  ),

  row('change/more-jobs', explained('make -s'), explained('--recache make -sB $(cat jobs)'), {
    setUp: SLOW_SOURCES,
    ...TIMED,
    follow: ADVISED_JOBS,
    gain: / -j\d+\n.*\n +took .*: 8 compiles/,
  }),
  row('change/inner-jobs', explained('sh -c "make -s"'), explained('--recache sh -c "make -sB $(cat jobs)"'), {
    setUp: SLOW_SOURCES,
    ...TIMED,
    follow: ADVISED_JOBS,
    gain: / -j\d+\n.*\n +took .*: 8 compiles/,
  }),
  // Yet more machines may still be the best change afterwards.
  row('change/more-machines', MANY_JOBS, 'hgbuild --no-cache make -sB -j12', {
    ...ON_SMALL_WORKER,
    follow: 'UNDER=$FULL_PRIORITY start laptop --slots 1 --peer $(address desk)',
  }),
  row('change/no-compiler', MANY_JOBS, MANY_JOBS, {
    ...ON_SMALL_WORKER,
    setUp: `${ON_SMALL_WORKER.setUp}; program hide 'mount --bind /dev/null $(realpath /usr/bin/g++); exec "$@"'
      UNDER='unshare -m ./hide' start laptop --slots 16 --peer $(address desk)`,
    follow: 'UNDER=$FULL_PRIORITY restart laptop --slots 1 --peer $(address desk)',
  }),
  row('change/failing', MANY_JOBS, MANY_JOBS, {
    ...OWN_MESH,
    setUp: `${MANY_SOURCES}${BROKEN_WORKER}`,
    follow: `on pc hg doctor | grep 'restart it'; mv sandbox copy/dist; restart pc`,
    gain: /\d+ on pc/,
  }),
  row('change/faster-steps', explained('sh -c "sleep 2; gcc -c a.c"'), explained('sh -c "gcc -c a.c"'), {
    ...TIMED,
    gain: /1 compile: 1 cached/,
  }),
  row(
    'change/faster-linker',
    explained('sh -c "gcc -c a.c; gcc -Bslow -shared a.o"'),
    explained('sh -c "gcc -c a.c; gcc -fuse-ld=mold -shared a.o"'),
    {
      setUp: `program slow/ld 'sleep 2; exec /usr/bin/ld "$@"'`,
      gain: /1 compile: 1 cached/,
      skip: SLOW || programsMissing('mold'),
    },
  ),
  row(
    'summary/thin-lto',
    'hgbuild sh -c "clang -flto -c a.c; clang -flto -Bslow -shared a.o"',
    'hgbuild sh -c "clang -flto=thin -c a.c; clang -flto=thin -Bslow -shared a.o"',
    { ...TIMED, hasOwnNodes: true, setUp: `program slow/ld 'sleep 5.5; exec /usr/bin/ld "$@"'`, gain: /1 compile/ },
  ),
  row('change/split-source', explained('make -s -j4'), explained('--recache make -sB -j4'), {
    ...TIMED,
    setUp: `${slowSources(4, 1)}slow 2000 s1.cc`,
    follow: 'slow 500 s{1..4}.cc',
    gain: /4 compiles/,
  }),
  row('change/parallel-links', explained('make -sB'), explained('make -sB -j4'), {
    setUp: `program slow/ld 'sleep 0.7; exec /usr/bin/ld "$@"'\n${makefile('all: 1.so 2.so 3.so 4.so', '%.so: a.o ; gcc -Bslow -shared a.o -o $@')}`,
    gain: /1 compile: 1 cached/,
    skip: SLOW || ONE_CORE,
  }),
  row('summary/incremental', editsWith('hgbuild'), editsWith('hgbuild --incremental'), {
    hasOwnNodes: true,
    setUp: `start desk; slow 1500 slow.h; printf '#include "slow.h"\\n\\nint n;\\n' > a.cc`,
    gain: /a paused compiler had done the first part/,
    skip: SLOW || programsMissing('clang++'),
  }),
  row(
    'summary/all-cores',
    'unset HG_AHEAD; hgbuild make -s',
    'unset HG_AHEAD; hgbuild --all-cores --recache make -sB',
    {
      hasOwnNodes: true,
      setUp: `unset HG_AHEAD; start desk; ${slowSources(30, 600)}`,
      gain: /\d+ started early/,
      skip: SLOW || ONE_CORE,
    },
  ),
  row(
    'miss/arguments-changed',
    `for n in 1 2 3; do hgbuild make -sB -j6 CPPFLAGS=-DN=$n; done; hg why`,
    explained('make -sB -j6 CPPFLAGS=-DN=3'),
    {
      ...TIMED,
      setUp: slowSources(8, 600),
      gain: /8 compiles: 8 cached/,
    },
  ),

  row('change/cache-commands', explained('make -s'), COMMANDS, {
    setUp: `${command('sleep $$(cat seconds); echo > out')}echo 5 > seconds`,
    ...TIMED,
    follow: 'echo 0 > seconds',
    gain: COMMAND_HIT,
  }),
  row(['command/first-run', 'change/see-commands'], explained('--cache-commands make -s'), COMMANDS, {
    setUp: command(`${WORK.replace('3e6', '4e7')}; echo > out`),
    gain: COMMAND_HIT,
  }),
  row('command/differs', COMMANDS, `rm out; hgbuild --cache-commands --recache make -s; ${COMMANDS}`, {
    setUp: command('date +%N > out'),
    follow: command('echo 0 > out'),
    gain: COMMAND_HIT,
  }),
  row('command/cache-off', explained('--cache-commands --recache make -s'), COMMANDS, {
    setUp: command('echo > out'),
    gain: COMMAND_HIT,
  }),
  row('command/writes-elsewhere', explained('--cache-commands make -s'), COMMANDS, {
    setUp: command('echo > out; echo > $$NODES/log'),
    follow: `${command('echo > out; echo > log')}echo > log`,
    gain: COMMAND_HIT,
  }),
  row('command/outlives', explained('--cache-commands make -s'), COMMANDS, {
    setUp: command('echo > out; sleep 1 >/dev/null 2>&1 &'),
    follow: command('echo > out; sleep 0.1 >/dev/null 2>&1 & wait'),
    gain: COMMAND_HIT,
  }),
  row('command/changed', explained('--cache-commands make -s -j2'), thrice('hgbuild --cache-commands make -s -j2'), {
    setUp: `echo > in\n${makefile('all: out in2', `out: ; cat in > out; ${WORK}; sleep 1`, 'in2: ; sleep 0.5; echo 2 > in; touch in2')}`,
    ...TIMED,
    follow: 'echo "out: in2" >> Makefile',
    gain: COMMAND_HIT,
  }),
]
