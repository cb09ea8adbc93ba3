import assert from 'node:assert/strict'
import { type } from 'node:os'
import { suite, test } from 'node:test'
import {
  BuildFileReader,
  type ListedCompile,
  UNKNOWN,
  UnreadableBuildFile,
} from '../../../../src/look-ahead/speculation/build-files/build-file.ts'
import { databaseCompiles } from '../../../../src/look-ahead/speculation/build-files/database-compiles.ts'
import { NinjaCompiles } from '../../../../src/look-ahead/speculation/build-files/ninja-compiles.ts'
import { shellCommands } from '../../../../src/look-ahead/speculation/build-files/shell-commands.ts'
import { overridesIn } from '../../../../src/look-ahead/speculation/listings.ts'
import { SimRandom } from '../../../sim/random.ts'
import { allOfMake, FOLDER, finished, POSIX, projectFiles } from './project-files.ts'

const SOURCES = { 'a.c': '', 'b.c': '', 'lib/c.c': '', 'lib/d.cc': '' }

function shown({ cwd, words }: ListedCompile): string {
  const folder = cwd.slice(FOLDER.length + 1)
  return (folder && `${folder}: `) + words.join(' ').replaceAll(UNKNOWN, '?')
}

function ofMake(makefile: string, args: readonly string[] = [], more: Record<string, string> = {}) {
  return allOfMake(projectFiles({ ...SOURCES, Makefile: makefile, ...more }), args).map(shown)
}

function ofNinja(text: string, goals: readonly string[] = [], more: Record<string, string> = {}) {
  const ninja = new NinjaCompiles(new BuildFileReader(projectFiles({ 'build.ninja': text, ...more })), FOLDER)
  finished(ninja.read('build.ninja'))
  finished(ninja.add(goals))
  return ninja.compiles.map(shown)
}

test('make 3.81 takes patterns in their order, and later versions the most specific', POSIX, () => {
  const rules = '%.o: %.c ; cc $(X) -c $<\nlib/%.o: lib/%.c ; cc -DLIB $(X) -c $<\nlib/%.o: X = -O1\n%.o: X = -O2'
  const files = projectFiles({ ...SOURCES, Makefile: `all: lib/c.o\n${rules}` })
  assert.deepEqual(allOfMake(files).map(shown), ['cc -DLIB -O1 -c lib/c.c'])
  assert.deepEqual(allOfMake(files, [], FOLDER, { isMake381: true }).map(shown), ['cc -O2 -c lib/c.c'])
})

test('variables are found in MAKEFLAGS, also without the `--` that make 3.81 omits', () => {
  const overrides = (flags: string) => overridesIn(new Map([['MAKEFLAGS', flags]]))
  for (const start of ['', ' -- ', 's -- ', '--jobserver-fds=3,4 -j -- '])
    assert.deepEqual(overrides(`${start}V=1 CFLAGS=-O2\\ -g`), ['V=1', 'CFLAGS=-O2 -g'])
  for (const flags of ['', 's', '--jobserver-auth=3,4', 's --jobserver-auth=3,4'])
    assert.deepEqual(overrides(flags), [])
})

suite('a makefile lists', POSIX, () => {
  const MAKEFILES: readonly (readonly [what: string, makefile: string, compiles: readonly string[]])[] = [
    ['by built-in rules, in order', 'app: b.o a.o\nother: lib/c.o', ['cc -c -o b.o b.c', 'cc -c -o a.o a.c']],
    ['by suffix rules', 'app: lib/c.o\n.c.o:\n\t@$(CC) -c $< -o $*.o', ['cc -c lib/c.c -o lib/c.o']],
    [
      'by static patterns and wildcards',
      'O := $(patsubst %.c,out/%.o,$(wildcard *.c))\nall: $(O)\n$(O): out/%.o: %.c | out ; cc -c $< -o $@',
      ['cc -c a.c -o out/a.o', 'cc -c b.c -o out/b.o'],
    ],
    ['by VPATH', 'VPATH = none:lib\nall: c.o d.o', ['cc -c -o c.o lib/c.c', 'g++ -c -o d.o lib/d.cc']],
    [
      'with the options of each target',
      'CFLAGS = -O1 $(FROM_ENV)\nall: one b.o\none: a.o\none: CFLAGS += -g\nb%o: CFLAGS := -Os',
      ['cc -O1 -DENV -g -c -o a.o a.c', 'cc -Os -c -o b.o b.c'],
    ],
    [
      'by conditionals',
      'ifeq ($(X),1)\nO = a.o\nelse ifndef X # none\nO = \\\n  b.o\nelse\nO = lib/c.o\nendif\nall: $(O)',
      ['cc -c -o b.o b.c'],
    ],
    [
      'by rules that it evaluates',
      'all: a.x b.x\ndefine RULE\n$(1).x: $(1).c\n\tcc -D$(1) -c $$< -o $$@\nendef\n$(foreach n,a b,$(eval $(call RULE,$n)))',
      ['cc -Da -c a.c -o a.x', 'cc -Db -c b.c -o b.x'],
    ],
    [
      'by a definition with continued lines',
      'define ARGS\nX=1$(if $(NONE),,\\\n-C lib)\nendef\nall: ; $(MAKE) $(ARGS) -f ../Makefile c.o',
      ['lib: cc -c -o c.o c.c'],
    ],
    [
      'with the directory that a recipe passes on',
      'all: ; $(MAKE) -C lib -f ../Makefile CFLAGS=-I`pwd`/x CPPFLAGS=-I"$$PWD" c.o',
      [`lib: cc -I${FOLDER}/x -I${FOLDER} -c -o c.o c.c`],
    ],
    [
      'by a rule that is the value of a variable',
      'RULE = $o.x: $o.c; $$(COMMAND)\nCOMMAND = cc -c $< -o $@\nall: a.x\no = a\n$(RULE)',
      ['cc -c a.c -o a.x'],
    ],
    [
      'by a pattern rule whose phony prerequisite has no rule',
      'all: a.o\n.PHONY: setup\n%.o: %.c setup ; cc -g -c $<',
      ['cc -g -c a.c'],
    ],
    ['a source that it generates', 'all: p.o\n%.c: %.y ; yacc $<\np.y: ; touch $@', ['cc -c -o p.o p.c']],
    ['what find would print', "S = $(shell find lib -name '*.c')\nall: $(S:.c=.o)", ['cc -c -o lib/c.o lib/c.c']],
    ['the output of other commands as unknown', 'CFLAGS != pkg-config x\nall: a.o', ['cc ? -c -o a.o a.c']],
    [
      'for the platform that a quoted script names',
      `S := $(shell sh -c 'uname -s 2>/dev/null || echo not')\nall: $(if $(filter ${type()},$S),a.o,b.o)`,
      ['cc -c -o a.o a.c'],
    ],
    [
      'in a directory that it creates',
      'all: ; $(MAKE) -C $(shell mkdir -p lib && cd lib && pwd) -f ../Makefile ./c.o with-x=1',
      ['lib: cc -c -o c.o c.c'],
    ],
    [
      'with the options that it probes the compiler for',
      'try = $(shell T=t$$$$; if (cc $1 -c -xc /dev/null -o "$$T") >/dev/null 2>&1; then echo "$1"; else echo $2; fi)\n' +
        'CFLAGS := $(call try,-Wa,-Wb) $(shell [ 120 -ge 90 ] && echo -Wc) $(shell test 1 = 2 && echo -Wd)\nall: a.o',
      ['cc -Wa -Wc -c -o a.o a.c'],
    ],
    [
      'other conditions and pipes as unknown',
      'CFLAGS := $(shell if pkg-config x; then echo -DX; fi) $(shell echo a | tr a b) $(shell echo *)\nall: a.o',
      ['cc ? ? ? -c -o a.o a.c'],
    ],
    ['nothing by built-in rules that it has turned off', 'MAKEFLAGS += -rR\nall: a.o', []],
    [
      "automake's computed names",
      'all: x-a.o\nx-a.o: a.c\n\t@echo cc -c a.c; cc -c -o $@ `test -f a.c || echo ./`a.c && mv t d',
      ['cc -c -o x-a.o ?'],
    ],
  ]
  for (const [what, makefile, compiles] of MAKEFILES) test(what, () => assert.deepEqual(ofMake(makefile), compiles))

  test('a find that would take too long as unknown', () => {
    const files = projectFiles({ ...SOURCES, Makefile: 'CFLAGS = $(shell find lib -name libz.a)\nall: a.o b.o' })
    const names = (folder: string) => (folder.endsWith('/lib') ? Array(1_000).fill('lib') : files.names(folder))
    const stat = (path: string) => files.stat(path.replace(/\/lib\/.*/, '/lib'))
    assert.deepEqual(allOfMake({ ...files, names, stat }).map(shown), ['cc ? -c -o a.o a.c', 'cc ? -c -o b.o b.c'])
  })

  test('the goals and variables of its command line', () => {
    const compiles = ofMake('CFLAGS = -O1\nall: a.o\nother: b.o', ['-sj', '4', 'other', 'CFLAGS=-O2 -g'])
    assert.deepEqual(compiles, ['cc -O2 -g -c -o b.o b.c'])
  })

  test('the compiles of sub-makes, with the variables that they inherit', () => {
    const top = 'export CFLAGS = -g\nall:\n\tcd lib && $(MAKE) CC=gcc\n\t$(MAKE) -sC lib -f other.mk'
    const more = { 'lib/Makefile': 'all: c.o', 'lib/other.mk': 'include rules.mk', 'lib/rules.mk': 'all: d.o' }
    assert.deepEqual(ofMake(top, [], more), ['lib: gcc -g -c -o c.o c.c', 'lib: g++ -c -o d.o d.cc'])
  })

  test("automake's subdirectories, then its own objects", () => {
    const loop = 'for subdir in $(SUBDIRS); do (cd $$subdir && $(MAKE) $$target); done'
    const top = `SUBDIRS = lib\nall: all-recursive\nall-recursive: ; @${loop}\nall-am: a.o`
    assert.deepEqual(ofMake(top, [], { 'lib/Makefile': 'all: c.o' }), ['lib: cc -c -o c.o c.c', 'cc -c -o a.o a.c'])
  })

  test('nothing of a sub-make that a shell may skip', () => {
    assert.deepEqual(ofMake('all: ; if test -n "$$X"; then $(MAKE) a.o; fi'), [])
  })

  test('nothing if it keeps a part of the build private', () => {
    const more = { 'lib/Makefile': 'export HG_REMOTE = off\nall: c.o' }
    assert.throws(() => ofMake('all: a.o ; $(MAKE) -C lib', [], more), { why: 'mentions-privacy' })
    assert.throws(() => ofMake('all: ; HG_$(WHAT)=off $(MAKE) a.o', ['WHAT=REMOTE']), { why: 'mentions-privacy' })
  })

  test('nothing if it expands without end', () => {
    const doubling = Array.from({ length: 40 }, (_, at) => `V${at + 1} := $(V${at})$(V${at})`).join('\n')
    assert.throws(() => ofMake(`V0 = text\n${doubling}`), { why: 'too-large' })
    assert.throws(() => ofMake('all: ; make A=$(A)1; make A=$(A)2'), { why: 'too-large' })
    assert.throws(() => ofMake('A = $(A)$(A)\nall: $(A)'), { why: 'too-large' })
  })
})

suite('a ninja file lists', POSIX, () => {
  const RULES = 'flags = -O1\nrule cc\n  command = cc $flags -MF $out.d $\n    -c $in -o $out\n'

  test('what its default targets need, with the variables of each edge', () => {
    const edges = 'build a.o: cc a$ b.c | a.h\nbuild b.o: cc b.c\n  flags = $flags -g\nbuild c.o: cc c.c\n'
    assert.deepEqual(
      ofNinja(`include rules.ninja\n${edges}build app: phony b.o || a.o\ndefault app`, [], { 'rules.ninja': RULES }),
      ['cc -O1 -g -MF b.o.d -c b.c -o b.o', 'cc -O1 -MF a.o.d -c a b.c -o a.o'],
    )
  })

  test('which compiles are in a pool, by their rule or by themselves', () => {
    const edges =
      'build a.o: cc a.c\nbuild b.o: cc b.c\n  pool = heavy\nbuild c.o: big c.c\nbuild d.o: big d.c\n  pool =\n'
    const text = `${RULES}pool heavy\n  depth = 1\nrule big\n  command = cc -c $in -o $out\n  pool = heavy\n${edges}`
    const ninja = new NinjaCompiles(new BuildFileReader(projectFiles({ 'build.ninja': text })), FOLDER)
    finished(ninja.read('build.ninja'))
    finished(ninja.add([]))
    assert.deepEqual(
      ninja.compiles.flatMap(({ isInPool, source }) => (isInPool ? source : [])),
      ['b.c', 'c.c'],
    )
  })

  test('what the named targets need, or else everything', () => {
    const text = `${RULES}build a.o: cc a.c\nbuild b.o: cc b.c`
    assert.deepEqual(
      [['./b.o'], [], ['b.c^']].map((targets) => ofNinja(text, targets).length),
      [1, 2, 0],
    )
  })
})

test('a compilation database lists both forms of entries, and skips damaged ones', POSIX, () => {
  const entries = [
    { directory: `${FOLDER}/lib`, command: 'cc -DX="a b" -o c.o -c c.c' },
    { directory: 7 },
    { directory: FOLDER, arguments: ['cc', '-c', 'a.c'] },
  ]
  const listed = (text: string) =>
    finished(databaseCompiles(new BuildFileReader(projectFiles({ 'compile_commands.json': text })), FOLDER)).map(shown)
  assert.deepEqual(listed(`\uFEFF${JSON.stringify(entries)}`), ['lib: cc -DX=a b -o c.o -c c.c', 'cc -c a.c'])
  assert.deepEqual(listed('[{"directory"'), [])
})

test('a shell command gives back any words, however they are quoted', POSIX, () => {
  const random = new SimRandom(1)
  const pick = <T>(values: readonly T[]) => values[Math.floor(random.float() * values.length)] as T
  const QUOTINGS = [
    (word: string) => `'${word.replaceAll("'", "'\\''")}'`,
    (word: string) => `"${word.replace(/["\\$`]/g, '\\$&')}"`,
    (word: string) => word.replace(/./g, '\\$&'),
  ]
  for (let round = 0; round < 500; round += 1) {
    const word = () => Array.from({ length: 4 }, () => pick([...'ab \'"\\$`;&|()<>#='])).join('')
    const words = ['cc', word(), word()]
    const script = words.map((each) => pick(QUOTINGS)(each)).join(pick([' ', ' \\\n\t']))
    assert.deepEqual(shellCommands(`${script} 2>&1 >log`, FOLDER)[0]?.words, words, script)
  }
})

test('any text is read as a makefile and as a ninja file, or refused as too large', POSIX, () => {
  const PARTS = [
    ...'$( ) $ { } $$ $@ $< : :: := += = ; | % , # \\ \' " ` * a.o a.c all A -c -o cc make -C lib .c.o VPATH'.split(
      ' ',
    ),
    ...[
      '\n',
      '\n',
      '\n\t',
      '\n  ',
      ' ',
      ' ',
      '\\\n',
      '$(A)',
      '$(call A,',
      '$(eval ',
      '$(foreach ',
      '$(if ',
      '$(shell ',
    ],
    ...['ifeq (', 'else', 'endif', 'define A', 'endef', 'export ', 'include lib/*', 'build ', 'rule ', 'command = '],
  ]
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = new SimRandom(seed)
    const text = Array.from({ length: 60 }, () => PARTS[Math.floor(random.float() * PARTS.length)]).join('')
    for (const read of [ofMake, ofNinja]) {
      try {
        assert.ok(read(text).length < 100, `seed ${seed}`)
      } catch (error) {
        assert.ok(error instanceof UnreadableBuildFile, `seed ${seed}: ${error}`)
      }
    }
  }
})
