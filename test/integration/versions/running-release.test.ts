import assert from 'node:assert/strict'
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { packageVersion } from '../../../src/cli/package-folder.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { SmallProject } from '../storage/small-project.ts'
import { undo } from '../undo.ts'
import { type Installed, installed } from './installed-version.ts'
import { buildReleased, LAST_RELEASE, releasedMissing } from './released-program.ts'
import { PRESENT, runVersion, startVersion } from './version-node.ts'

const NOTICE = `node old still runs version ${LAST_RELEASE.version}; restart it to use ${packageVersion}: `

suite(`the programs of ${LAST_RELEASE.version} beside this version`, { skip: releasedMissing() }, () => {
  let released = ''
  before(async () => {
    released = await buildReleased()
  })
  after(() => rmSync(released, { recursive: true, force: true, maxRetries: 3 }))

  test('a node that somebody has started', async (t) => {
    const project = new SmallProject(t, { NOTE: 'café=1\nsecond line', EMPTY: '' })
    const [old, present] = [installed(released, project), installed(PRESENT, project)]
    await old.start('--name', 'old', '--slots', '3', '--no-sampling', '--safe-options=-fone;-ftwo')
    const { id, pid } = await old.json('node status')

    await t.test('is shown', async () => {
      assert.equal((await present.json('node status')).pid, pid)
      assert.ok((await present.attempt('hg node status')).stdout.includes(LAST_RELEASE.version))
      assert.ok((await present.attempt('hg doctor')).stdout.includes(NOTICE))
      assert.match((await present.attempt('hg node start')).stderr, /already running/)
    })
    await t.test('makes other commands say what to do', async () => {
      for (const command of ['peers', 'stats', 'why', 'cache clear', 'pause']) {
        const { exitCode, stderr } = await present.attempt(`hg ${command}`)
        assert.deepEqual([exitCode, stderr.split('\n')[1]], [1, `  hint: ${NOTICE}\`hg node restart\``], command)
      }
    })
    await t.test('gets no compiles, and builds say why', async () => {
      for (const build of ['hgbuild make', 'hgbuild -v gcc -c a.c']) {
        assert.ok((await present.run(build)).includes(`compiling locally because ${NOTICE}`), build)
        await assertPlainObject(present)
      }
      assert.deepEqual([(await old.json('jobs')).jobs, (await old.json('node status')).pid], [[], pid])
    })
    await t.test('stays if this version could not start in its place', async () => {
      const config = join(project.path, 'state/home/config.toml')
      writeFileSync(config, 'cache-size = "much"\n')
      assert.match((await present.attempt('hg node restart')).stderr, /was not restarted: .*cache-size/)
      rmSync(config)
      assert.equal((await present.json('node status')).pid, pid)
    })
    await t.test('is replaced by `hg node restart`, and keeps its options and variables', async () => {
      const settings = async (program: Installed) => {
        const all: readonly { name: string; running?: { value: unknown } }[] = (await program.json('config list'))
          .settings
        const given = ['name', 'slots', 'sampling', 'safe-options', 'mdns', 'port']
        return given.map((key) => all.find(({ name }) => name === key)?.running?.value)
      }
      const [before, variablesBefore] = [await settings(old), variablesOf(pid)]
      assert.equal(await present.run('hg node restart'), `node old has restarted, with version ${packageVersion}\n`)
      assert.deepEqual(await settings(present), before)
      const successor = await present.json('node status')
      assert.equal(successor.id, id)
      assert.deepEqual(variablesOf(successor.pid), variablesBefore)
      assert.doesNotMatch(await present.run('hg peers'), /runs version/)
    })
    await t.test('has a successor that compiles and caches', async () => {
      const successor = (await present.json('node status')).pid
      for (const outcome of [/1 compile: 1 here/, /1 compile: 1 cached/]) {
        assert.match(await present.run('hgbuild make a.o'), outcome)
        await assertPlainObject(present)
      }
      assert.equal((await present.json('node status')).pid, successor)
    })
  })

  test('a node in a terminal or a service restarts within its own installation, and the advice says so', async (t) => {
    const home = join(new SmallProject(t).path, 'other-home')
    const { status } = await startVersion(t, released, { home, options: ['--name', 'old'] })
    const hg = async (...words: string[]) => (await runVersion(PRESENT, ['hg', ...words], { home })).stderr
    assert.match(await hg('peers'), /`hg node restart`, or if it runs from another path, `hg node stop`/)
    assert.match(await hg('node', 'restart'), /: `hg node stop`, then `hg node start` /)
    assert.equal(
      JSON.parse((await runVersion(PRESENT, ['hg', 'node', 'status', '--json'], { home })).stdout).pid,
      status.pid,
    )
  })

  test('`hg node restart` upgrades a node whose installation was replaced', async (t) => {
    const place = await buildReleased()
    undo(t, () => rmSync(place, { recursive: true, force: true, maxRetries: 3 }))
    const program = installed(place, new SmallProject(t))
    await program.start('--name', 'old')
    const { id, pid } = await program.json('node status')
    for (const part of ['bin', 'dist', 'package.json']) {
      rmSync(join(place, part), { recursive: true })
      cpSync(join(PRESENT, part), join(place, part), { recursive: true, verbatimSymlinks: true })
    }
    assert.equal(await program.run('hg node restart'), `node old has restarted, with version ${packageVersion}\n`)
    const status = await program.json('node status')
    assert.deepEqual([status.id, status.pid], [id, pid])
  })

  for (const build of ['hgbuild make a.o', 'hgbuild gcc -c a.c']) {
    test(`\`${build}\` replaces an idle node that a build has started`, async (t) => {
      const project = new SmallProject(t)
      const [old, present] = [installed(released, project), installed(PRESENT, project)]
      await old.run('hgbuild true')
      assert.equal((await present.json('node status')).version, LAST_RELEASE.version)
      assert.doesNotMatch(await present.run(build), /runs version/)
      assert.equal((await present.json('node status')).version, packageVersion)
      await flushNodes(project)
      assert.equal((await present.json('jobs')).jobs[0].subject, 'a.c')
    })
  }

  test('its launcher runs the real compiler, until a build has replaced the wrapper that a tree recorded', async (t) => {
    const project = new SmallProject(t)
    const [old, present] = [installed(released, project), installed(PRESENT, project)]
    await old.run('hgbuild true')
    const [recorded = assert.fail('no wrapper')] = globSync(
      join(project.path, 'state/home-compilers/path-*/usr/bin/gcc'),
    )
    await old.run('hg node stop')
    await present.start()
    const jobsAfterCompile = async () => {
      await project.run(recorded, '-c', 'a.c')
      await assertPlainObject(present)
      await flushNodes(project)
      return (await present.json('jobs')).jobs.length
    }
    assert.equal(await jobsAfterCompile(), 0)
    await present.run('hgbuild true')
    assert.equal(await jobsAfterCompile(), 1)
  })
})

/** The environment of a node, except for the path of its installation. */
function variablesOf(pid: number): readonly string[] {
  const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
  return variables.filter((variable) => !variable.startsWith('HG_PACKAGE=')).sort()
}

async function assertPlainObject({ project, object }: Installed): Promise<void> {
  await project.run('gcc', '-c', 'a.c', '-o', 'plain.o')
  assert.equal(object().toString(), project.read('plain.o'))
  rmSync(join(project.path, 'a.o'))
}
