import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, afterEach, before, suite, test } from 'node:test'
import type { BrowserContext } from 'playwright-core'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { mustRun, runCommand, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { flushCalls } from '../../lab/nodes.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { addressOf, NEEDS_CHROMIUM, openWindow, picture, says } from './browser.ts'

const BIN = join(import.meta.dirname, '../../../bin')
const HGBUILD = join(BIN, 'hgbuild')

const FILES = {
  'broken.c': 'int broken(void) { return; oops }\n',
  'main.c': 'int missing(void);\nint main(void) { return missing(); }\n',
  'user.c': '#include "plan.h"\nint user(void) { return PLAN; }\n',
  'first.c': 'int first(void) { return 1; }\n',
  Makefile: `
CPPFLAGS = -I$(abspath ../library)
all: broken.o program
program: main.o
	$(CC) main.o -o program
main.o: main.c
	$(CC) '-DTEXT="a b"' -c main.c -o main.o
held: first.o
	while [ ! -e go ]; do sleep 0.1; done
`,
}

suite('the page, during real builds', NEEDS_CHROMIUM, () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-page-')))
  const project = join(folder, `a-long-name-${'x'.repeat(80)}`)
  const nodes: LoopbackNode[] = []
  let [pi, desk]: LoopbackNode[] = []
  let window: BrowserContext

  const start = async (name: string, home = folder) => {
    const others = nodes.filter(({ running }) => running.alive())
    const node = await startLoopbackNode(home, name, { others, flags: ['--slots', '1'] })
    nodes.push(node)
    return node
  }
  const open = async (node: LoopbackNode | undefined) => {
    const page = await window.newPage()
    await page.goto(addressOf(node ?? assert.fail()))
    return page
  }
  const onPi = () => ({ cwd: project, env: pi?.env ?? assert.fail() })

  before(async () => {
    mkdirSync(project)
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(project, name), text)
    ;[pi, window] = await Promise.all([start('pi'), openWindow()])
  })
  afterEach(() => Promise.all(window.pages().map((page) => page.close())))
  after(async () => {
    await window?.browser()?.close()
    await stopLoopbackNodes(nodes)
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  test('marks the compile and the link that failed, and shows commands as they were typed', async () => {
    assert.equal((await runCommand([HGBUILD, 'make', '-k', 'NOTE=a b'], onPi())).exitCode, 2)
    const page = await open(pi)
    await page.getByRole('link', { name: "make -k 'NOTE=a b'" }).click()
    const failed = page.locator('section', { hasText: 'What failed' })
    await failed.waitFor()
    assert.deepEqual(await failed.getByRole('link').allTextContents(), ['broken.c', 'program'])
    await picture(page, 'build-failed')
    for (const [file, command] of [
      ['broken.c', / -c -o broken\.o broken\.c$/],
      ['program', / main\.o -o program$/],
    ] as const) {
      await failed.getByRole('link', { name: file }).click()
      await says(page, /^It failed(?: with exit code 1)?\.$/)
      assert.match((await page.locator('pre').textContent()) ?? '', command)
      assert.equal(await page.getByText('No action needed').count(), 0)
      await picture(page, `failed-${file}`)
      await page.goBack()
    }
    await page.getByRole('link', { name: 'main.c' }).last().click()
    await says(page, `'-DTEXT="a b"' -c main.c`)
  })

  test('`hg why` explains an object by its compile', async () => {
    assert.match(await mustRun([join(BIN, 'hg'), 'why', 'main.o'], onPi()), /^main\.c was compiled on this machine/)
  })

  test('wraps a long directory on a phone', async () => {
    const page = await open(pi)
    await page.setViewportSize({ width: 390, height: 800 })
    for (const [link, next] of [
      [undefined, 'Builds'],
      [/^make/, 'What failed'],
      ['broken.c', 'Where the time went'],
    ] as const) {
      if (link) await page.getByRole('link', { name: link }).first().click()
      await says(page, next === 'Builds' ? 'make -k' : next)
      await picture(page, `long-${next.replaceAll(' ', '-')}`)
      assert.equal(await page.evaluate('document.documentElement.scrollWidth > innerWidth'), false, next)
    }
  })

  test('loads in seven tabs, which go on when the last is closed', async () => {
    for (let count = 0; count < 7; count++) await says(await open(pi), 'make -k')
    await window.pages().at(-1)?.close()
    desk = await start('desk')
    for (const page of window.pages()) await says(page, '2 machines')
  })

  test('no longer names a header to other machines once its directory is local-only', async (t) => {
    const library = join(folder, 'library')
    mkdirSync(library)
    for (const value of [1, 2]) {
      writeFileSync(join(library, 'plan.h'), `#define PLAN ${value}\n`)
      await mustRun([HGBUILD, 'make', '-B', 'user.o', `C_NOTE=${value}`], onPi())
      await flushCalls(pi ?? assert.fail())
    }
    const page = await open(desk)
    await page.getByRole('link', { name: 'C_NOTE=2' }).click()
    await says(page, join(library, 'plan.h'))
    writeFileSync(join(library, MARKER_NAME), '')
    t.after(() => rmSync(join(library, MARKER_NAME))) // The makefile names it, so later builds would be private.
    await page.reload()
    await says(page, 'Another file that it reads has changed.')
    for (const path of ['/jobs', new URL(page.url()).hash.slice(1)]) {
      const reply = await fetch(addressOf(desk ?? assert.fail()) + path)
      assert.equal(reply.status, 200)
      assert.doesNotMatch(await reply.text(), /plan\.h/, path)
    }
  })

  test('warns while its own node is stopped, and so does that of a peer', async (t) => {
    const [own, other] = [await open(pi), await open(desk)]
    for (const page of [own, other]) await says(page, 'make -k')
    pi?.running.kill('SIGSTOP')
    t.after(() => pi?.running.kill('SIGCONT'))
    await says(other, /Builds may be missing, because pi did not answer|lost contact/)
    await says(own, 'The node is not responding')
    await picture(own, 'node-stopped')
    pi?.running.kill('SIGCONT')
    for (const page of [own, other]) await says(page, /^2 machines/)
  })

  test('ends the build of a killed node as unknown, and shows its builds again after a restart', async (t) => {
    const page = await open(desk)
    const build = startCommand([HGBUILD, 'make', 'held'], onPi())
    t.after(() => build.kill('SIGKILL'))
    await says(page, /^(?:1 of )?1 compile, /)
    pi?.running.kill('SIGKILL')
    await says(page, 'result unknown')
    assert.equal(await page.getByRole('progressbar').count(), 0)
    await page.getByRole('link', { name: 'make held' }).click()
    await says(page, 'pi does not answer')
    await picture(page, 'build-of-killed-node')
    await page.getByRole('link', { name: 'first.c' }).first().click()
    await says(page, 'Where the time went')
    writeFileSync(join(project, 'go'), '')
    await build.ended

    const later = await open(desk)
    await says(later, 'Nothing was built')
    pi = await start('pi')
    for (const each of [later, await open(pi)])
      await each.getByRole('row', { name: /^make held result unknown.* at least / }).waitFor()
    await later.getByRole('button', { name: '1 h' }).click()
    await later.getByRole('button', { name: 'List these compiles' }).click()
    await later.getByRole('link', { name: 'first.c' }).waitFor()
    await picture(later, 'mesh-restarted')
    assert.match(await mustRun([join(BIN, 'hg'), 'builds'], onPi()), /unknown .* make held/)
  })

  test('keeps two machines with one name apart', async () => {
    await start('pi', join(folder, 'twin'))
    const page = await open(desk)
    await eventually('each has a lane', 10_000, async () => {
      return new Set(await page.locator('.names li', { hasText: /^pi \(\w{4}\)$/ }).allTextContents()).size === 2
    })
    await picture(page, 'mesh-twins')
  })
})
