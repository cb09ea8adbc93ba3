import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { RunnerError, type RunRequest } from '../../../src/action/runner.ts'
import { plainJobPaths } from '../../../src/sandbox/job-paths.ts'
import { plainArguments } from '../../../src/sandbox/plain-arguments.ts'

/** A request's arguments as rewritten for an unconfined sandbox. */
function argumentsIn(root: string, request: RunRequest): readonly string[] {
  return plainArguments(request, root, plainJobPaths(request))
}

/** A compile of one file, as its client asks for it. */
function compile(cwd: string, source: string, object: string, ...more: readonly string[]): RunRequest {
  const args = ['-c', '-g', ...more, '-x', 'c', source, '-o', object]
  return { compiler: 'gcc', args, cwd, env: [], files: [{ path: source, bytes: Buffer.alloc(1) }], outputs: [object] }
}

function refused(work: () => unknown, why: string): void {
  assert.throws(work, (error) => error instanceof RunnerError && error.reason.code === 'RUNNER_PATH_REFUSED', why)
}

describe('a compile whose directory acts as the root', () => {
  test('redirects absolute paths into it and maps them back', () => {
    const request = compile('/home/ada', '/home/ada/x.c', '/home/ada/out/x.o')
    assert.equal(
      argumentsIn('/cell', request).join(' '),
      '-fdebug-prefix-map=/cell= -fdebug-prefix-map=..//../.= -c -g -x c ..//.././home/ada/x.c -o ..//.././home/ada/out/x.o',
    )
    assert.deepEqual(plainJobPaths(request).outputs, ['/home/ada/out/x.o'])
  })

  test('takes options that record paths only where the outputs need not equal local ones', () => {
    const request = compile('/home/ada', 'x.c', 'x.o', '-frecord-gcc-switches')
    refused(() => argumentsIn('/cell', request), 'a compile')
    assert.ok(argumentsIn('/cell', { ...request, mayRecordPaths: true }).includes('-frecord-gcc-switches'))
  })

  test("applies the client's prefix maps to its own, unless compilers differ in which they would take", () => {
    const mapped = (...maps: string[]) =>
      argumentsIn('/cell', compile('/home/ada', 'x.c', 'x.o', ...maps.map((map) => `-ffile-prefix-map=${map}`)))
    assert.equal(mapped('/home=.', '/usr=/u')[0], '-fdebug-prefix-map=/cell/home/ada=./ada')
    for (const maps of [['/home=.', '/home/ada=.'], ['/ho=.'], ['/cell=.'], ['/home=a=b']])
      refused(() => mapped(...maps), maps.join())
  })

  test('has a directory for each drive of a Windows client', () => {
    const request = compile('C:\\code', 'D:/src/x.c', 'out\\x.o')
    assert.equal(
      argumentsIn('Z:\\cell', request).join(' '),
      '-fdebug-prefix-map=Z:\\cell/C=C: -fdebug-prefix-map=..//.././D=D: -c -g -x c ..//.././D/src/x.c -o out\\x.o',
    )
    const { cwd, files, outputs } = plainJobPaths(request, 'win32')
    assert.deepEqual([cwd, files, outputs], ['/C/code', ['/D/src/x.c'], ['/C/code/out/x.o']])
  })

  test('cannot escape it', () => {
    const STRAY: readonly (readonly [string, string, string])[] = [
      ['/home/ada', '/home/ada/../../../x.c', 'x.o'],
      ['/home/ada', 'x.c', '../../../x.o'],
      ['C:\\code', 'C:\\code\\..\\..\\..\\x.c', 'x.o'],
      ['C:\\code', 'x.c', '..\\..\\..\\x.o'],
    ]
    for (const [cwd, source, object] of STRAY) {
      refused(() => plainJobPaths(compile(cwd, source, object), 'win32'), `${source} ${object}`)
    }
    for (const object of ['a\\..\\..\\..\\..\\x.o', 'x.o:hidden', 'C:/x.o', 'nul', 'x.o.']) {
      refused(() => plainJobPaths(compile('/home/ada', 'x.c', object), 'win32'), object)
    }
  })

  test('refuses a path that is not a separate argument', () => {
    const request = compile('/home/ada', 'x.c', '/home/ada/x.o', '-gsplit-dwarf')
    refused(() => argumentsIn('/cell', { ...request, outputs: [...request.outputs, '/home/ada/x.dwo'] }), 'x.dwo')
    refused(() => argumentsIn('Z:\\cell', compile('C:\\code', 'c:/x.c', 'C:/x.o')), 'C: and c:')
    refused(() => argumentsIn('/cell', compile('/home/ada', 'x.c', 'x.o', '--coverage')), '--coverage')
    refused(() => argumentsIn('/cell', compile('/', '/x.c', 'x.o')), 'above the root')
    const climbing = argumentsIn('/cell', compile('/home/ada/..', '/home/x.c', 'x.o'))
    assert(climbing.includes('..//./home/x.c'), climbing.join(' '))
  })
})
