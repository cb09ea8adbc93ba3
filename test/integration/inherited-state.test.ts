import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { BuildFolder } from './build-folder.ts'

// What a build inherits from its caller is the same under `hgbuild`, although a shell and Node.js run in between.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const skip = process.platform !== 'linux' && 'reads /proc'

/** A script for bash, in which `"$@"` is `hgbuild` or nothing. */
const CALLERS: Readonly<Record<string, string>> = {
  'limits and umask': `ulimit -Sn 200 -Ss 4096 -Sc 0; umask 027; "$@" sh -c 'umask; cat /proc/self/limits'`,
  'ignored and blocked signals': `env --ignore-signal=HUP,PIPE --block-signal=USR2,ALRM "$@" grep -E '^Sig(Blk|Ign)' /proc/self/status`,
  descriptors: `"$@" ls /proc/self/fd 3</dev/null 4</dev/null 9>/dev/null 40</dev/null`,
  'a closed stdin': `"$@" sh -c 'test -e /proc/$$/fd/0; echo $?' <&-`,
  'a jobserver that make has closed': `MAKEFLAGS='-j4 --jobserver-auth=3,4' "$@" make -f /dev/null --eval 'all:;@ls /proc/self/fd'`,
  'variables that a shell drops or sets': `f() { :; }; export -f f; env -u PWD a.b=1 package=p folder=f "$@" env | grep -E '^(BASH_FUNC|a.b|package|folder|PWD|HG_SHELL)' | sort`,
  'arguments that are not UTF-8': `"$@" printf %s $'\\xe9' | od -An -tx1`,
  'variables that are not UTF-8': `NAME=$'\\xed\\xa0\\x80' "$@" printenv NAME | od -An -tx1`,
}

test('a build inherits what it would without hgbuild', { skip }, async (t) => {
  const project = new BuildFolder(t, {})
  await project.hgbuild('true')
  for (const [what, script] of Object.entries(CALLERS)) {
    await t.test(what, async () => {
      const plain = await project.run('bash', '-c', script, 'bash')
      // The second time, the node may start it.
      for (const time of ['first', 'again']) {
        assert.equal(await project.run('bash', '-c', script, 'bash', HGBUILD, '--quiet'), plain, time)
      }
    })
  }
  await t.test('arguments that are not UTF-8, after options that need Node.js', async () => {
    const script = CALLERS['arguments that are not UTF-8'] ?? ''
    for (const options of [['--verify'], ['--trace', 'trace.json'], ['--trace=trace.json'], ['--']])
      assert.equal(await project.run('bash', '-c', script, 'bash', HGBUILD, '--quiet', ...options), ' e9\n')
    const show = `NAME=$'\\xe9' "$@" printenv HG_REMOTE`
    assert.equal(await project.run('bash', '-c', show, 'bash', HGBUILD, '-q', '--verify', '--no-remote'), 'off\n')
  })
})
