import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { type Browser, chromium, type Page } from 'playwright-core'
import { mustRun, runCommand, startCommand } from '../lab/command.ts'
import { copyPackage } from '../lab/package-copy.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const ROOT = join(import.meta.dirname, '../..')
const HGBUILD = join(ROOT, 'bin/hgbuild')
const CHROMIUM = '/usr/bin/chromium'
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
/** For people to look at. */
const PICTURES = join(ROOT, 'screenshots')
const WAIT_MS = 60_000
const SOURCES = 12

/** The last file waits until there is one called `go`: so long the build runs, however fast the machine is. */
const MAKEFILE = `
all: $(patsubst %.c,%.o,$(wildcard *.c))
%.o: %.c
	$(CC) -c $<
held.o: held.c
	while [ ! -e go ]; do sleep 0.1; done; $(CC) -c $<
`

const DEVICES = [
  { name: 'desktop', width: 1280, colorScheme: 'light', ground: 'rgb(243, 245, 248)' },
  { name: 'phone', width: 360, colorScheme: 'dark', ground: 'rgb(16, 21, 28)' },
] as const

suite('the page of a mesh', { skip: existsSync(CHROMIUM) ? false : 'there is no Chromium' }, () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-page-')))
  const nodes: LoopbackNode[] = []
  let browser: Browser | undefined

  const start = async (name: string, ...flags: readonly string[]) => {
    const node = await startLoopbackNode(folder, name, { others: nodes, flags })
    nodes.push(node)
    return node
  }
  const open = async (
    node: LoopbackNode,
    { width, colorScheme }: Pick<(typeof DEVICES)[number], 'width' | 'colorScheme'>,
  ) => {
    assert.ok(browser)
    const page = await browser.newPage({ colorScheme, viewport: { width, height: 800 } })
    page.on('pageerror', (error) => assert.fail(error))
    await page.goto(`http://127.0.0.1:${node.status.httpPort}/`)
    return page
  }
  const says = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor({ timeout: WAIT_MS })
  const named = (name: string) => nodes.find(({ status }) => status.name === name) ?? assert.fail(name)

  before(async () => {
    for (const name of ['held', ...Array.from({ length: SOURCES - 1 }, (_, index) => `part${index}`)]) {
      writeFileSync(join(folder, `${name}.c`), `#include <stdio.h>\nint ${name}(void) { return puts("${name}"); }\n`)
    }
    writeFileSync(join(folder, 'Makefile'), MAKEFILE)
    await start('chief', '--slots', '1', '--coordinator-role')
    await start('pi', '--slots', '1')
    await start('attic', '--slots', '1')
    await start('desk', '--slots', '0', '--fixed-load', '1000') // With an idle core, it would compile while its peers are busy.
    browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] })
    mkdirSync(PICTURES, { recursive: true })
  })
  after(async () => {
    await browser?.close()
    await stopLoopbackNodes(nodes)
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  test('shows machines, and a build while it runs and after', async () => {
    const page = await open(named('pi'), DEVICES[0])
    await says(page, '4 machines')
    const { env } = named('desk')
    const build = [HGBUILD, '--no-cache', 'make', '-B', '-j3']
    writeFileSync(join(folder, 'go'), '')
    await mustRun(build, { cwd: folder, env })
    await says(page, /^(?:\d+ on (?:chief|pi|attic)(?:, |$))+$/)

    rmSync(join(folder, 'go'))
    const running = startCommand(build, { cwd: folder, env })
    await says(page, new RegExp(`${SOURCES - 1} of ${SOURCES} compiles, .* left`))
    await page.screenshot({ path: join(PICTURES, 'mesh-running.png') })
    assert.ok(await hasColour(page, '--peer'), 'the timeline has no bar of another machine')
    writeFileSync(join(folder, 'go'), '')
    assert.equal((await running.ended).exitCode, 0)
    await page.getByRole('progressbar').waitFor({ state: 'detached', timeout: WAIT_MS })
  })

  for (const device of DEVICES) {
    test(`suits everybody: ${device.name}`, async () => {
      const page = await open(named('attic'), device)
      const look = async (what: string) => {
        const violations = await page.evaluate<unknown>(`${AXE}; axe.run().then(({ violations }) => violations)`)
        assert.deepEqual(violations, [], what)
        const isWide = await page.evaluate<boolean>('document.documentElement.scrollWidth > innerWidth')
        assert.equal(isWide, false, `${what} scrolls sideways`)
        await page.screenshot({ path: join(PICTURES, `${what}-${device.name}.png`), fullPage: true })
      }
      await says(page, '4 machines')
      assert.equal(await page.evaluate('getComputedStyle(document.body).backgroundColor'), device.ground)
      await look('mesh')
      await page.getByRole('link', { name: /^make/ }).first().click()
      await says(page, 'Slowest files')
      await look('build')
      await page.getByRole('link', { name: 'part3.c' }).first().click()
      await says(page, 'Where the time went')
      await look('compile')
      await page.close()
    })
  }

  /** The page of a node, with made-up answers at some of its paths. */
  const openWith = async (width: number, hash: string, answers: Readonly<Record<string, unknown>>) => {
    assert.ok(browser)
    const page = await browser.newPage({ viewport: { width, height: 800 } })
    for (const [path, json] of Object.entries(answers)) {
      const events = { contentType: 'text/event-stream', body: `data: ${JSON.stringify(json)}\n\n` }
      await page.route(
        ({ pathname }) => pathname === path,
        (route) => route.fulfill(path === '/events' ? events : { json }),
      )
    }
    await page.goto(`http://127.0.0.1:${named('desk').status.httpPort}/${hash}`)
    return page
  }

  test('has room for many compilers, their targets, and the name of every machine', async () => {
    const toolchains = [
      ...Array.from({ length: 20 }, (_, index) => ({ version: `clang ${index}.0.6`, target: 'x86_64-pc-linux-gnu' })),
      ...['x86_64-linux-gnu', 'aarch64-linux-gnu'].map((target) => ({ version: 'gcc 12.2.0', target })),
    ]
    const slots = { c: 0, w: 1, s: 128 }
    const facts = { os: 'linux', arch: 'x64', running: 0, load: 0, upMs: 1, joined: true, toolchains }
    const machines = Object.entries(slots).map(([name, slots]) => ({ id: name, name, slots, ...facts }))
    const page = await openWith(1280, '', { '/events': { now: Date.now(), nodes: machines, lost: [], activity: [] } })
    const target = page.getByText('for aarch64-linux-gnu').first()
    await says(page, '22 compilers')
    assert.equal(await target.isVisible(), false)
    await page.getByText('22 compilers').first().click()
    assert.equal(await target.isVisible(), true)
    for (const width of [1280, 780, 360]) {
      await page.setViewportSize({ width, height: 800 })
      const overflows = `[...document.querySelectorAll('table')].some((each) => each.offsetWidth > each.parentNode.clientWidth)`
      assert.equal(await page.evaluate(overflows), false, `${width} pixels`)
      const fitting = `[...document.querySelectorAll('.names li')]
        .filter((each) => each.scrollWidth <= each.clientWidth && each.scrollHeight <= each.clientHeight).map((each) => each.textContent)`
      assert.deepEqual(await page.evaluate(fitting), Object.keys(slots), `${width} pixels`)
    }
    await page.close()
  })

  test('sets commands in its advice as code', async () => {
    const place = { peer: null, way: null, cache: null, reason: 'no-peers', miss: 'header-changed: /a `b`.h' }
    const job = { id: 1, build: 'b', startedAt: 0, subject: 'a.c', compile: true, ...place, phases: {} }
    const counts = { compiles: 1, remote: 0, cached: 0, here: 1, byPeer: {}, costMs: 1, savedMs: null, expected: null }
    const build = { id: 'b', command: 'make', cwd: '/', startedAt: 0, endedAt: 1, exitCode: 0, ...counts }
    const answers = {
      '/jobs/n/1': { name: 'n', job, cwd: '/', words: [] },
      '/builds/b': { id: 'n', name: 'n', build, jobs: [job] },
    }
    for (const hash of ['#/compiles/n/1', '#/builds/b']) {
      const page = await openWith(1280, hash, answers)
      await says(page, 'hg node start')
      assert.doesNotMatch((await page.locator('.advice li').first().textContent()) ?? '', /`/)
      await says(page, '/a `b`.h')
      assert.equal(await page.locator('code').first().textContent(), 'hg node start')
      await page.close()
    }
  })

  test('lists the headers whose changes have caused compiles', async () => {
    const header = { path: '/project/all.h', changes: 2, compiles: 9, spentMs: 4_000, readers: 5, readersMs: 2_000 }
    const page = await openWith(360, '', { '/headers': [header, { ...header, path: '/project/still.h', changes: 0 }] })
    await says(page, 'all.h')
    assert.equal(await page.getByText('still.h').count(), 0)
    assert.equal(await page.evaluate('document.documentElement.scrollWidth > innerWidth'), false)
    await page.close()
  })

  test('leads to each compile by keyboard', async () => {
    const page = await open(named('desk'), DEVICES[0])
    await says(page, '4 machines')
    for (const [link, next] of [
      [/^make/, 'Slowest files'],
      [/^part3\.c/, 'Where the time went'],
    ] as const) {
      const focused = () => page.evaluate<string>('document.activeElement.textContent')
      for (let steps = 0; !link.test(await focused()); steps++) {
        assert.ok(steps < 100, `nothing leads to ${link}`)
        await page.keyboard.press('Tab')
      }
      await page.keyboard.press('Enter')
      await says(page, next)
    }
    await page.close()
  })

  test('goes on when a worker is killed, and then the coordinator', async () => {
    const page = await open(named('pi'), DEVICES[0])
    await says(page, '4 machines')
    for (const [name, left] of [
      ['attic', '3 machines'],
      ['chief', '2 machines'],
    ] as const) {
      named(name).running.kill('SIGKILL')
      await says(page, left)
      await page.getByRole('row', { name: `${name} lost contact at` }).waitFor({ timeout: WAIT_MS })
    }
    await page.screenshot({ path: join(PICTURES, 'mesh-lost.png'), fullPage: true })
    await page.getByRole('link', { name: /^make/ }).first().click()
    await says(page, 'Slowest files')
  })

  test('opens on a Mac by the printed link, then also without it, and shows others only the machines', async (t) => {
    assert.ok(browser)
    const hg = join(copyPackage(join(folder, 'mac'), join(ROOT, 'test/lab/mac/darwin.js')), 'bin/hg')
    const env = {
      PATH: process.env['PATH'] ?? '',
      HG_HOME: join(folder, 'mac-state'),
      HG_MDNS: 'off',
      HG_HTTP_PORT: '0',
    }
    t.after(() => runCommand([hg, 'node', 'stop'], { env }))
    const { stderr } = await runCommand([hg, 'node', 'start', '--detach', '--name', 'mac', '--port', '0'], { env })
    const [link = '', plain = ''] = /(http:\S+)\?token=\w+/.exec(stderr) ?? assert.fail(stderr)
    assert.ok((await mustRun([hg, 'node', 'status'], { env })).includes(link))
    assert.doesNotMatch(await mustRun([hg, 'node', 'logs'], { env }), /token/)

    const page = await browser.newPage()
    await page.goto(plain)
    await says(page, 'Builds are private')
    await page.getByRole('row', { name: /^mac/ }).waitFor({ timeout: WAIT_MS })
    for (const address of [link, plain]) {
      await page.goto(address)
      await says(page, /^1 machine, /)
      assert.equal(page.url(), address, 'a bookmark keeps the token')
    }
    assert.deepEqual(await page.context().cookies(), [])
    await mustRun([hg, 'node', 'restart'], { env })
    assert.ok((await mustRun([hg, 'node', 'status'], { env })).includes(link.slice(plain.length)))
  })

  test('is one of the pages that a node describes and serves', async () => {
    const address = `http://127.0.0.1:${named('desk').status.httpPort}`
    const { paths } = JSON.parse(await (await fetch(`${address}/openapi.json`)).text())
    const plain = Object.keys(paths).filter((path) => !path.includes('{'))
    for (const path of plain) {
      const reply = await fetch(`${address}${path}`, { signal: AbortSignal.timeout(WAIT_MS) })
      assert.equal(reply.status, 200, path)
      assert.ok(paths[path].get.responses[200].content[reply.headers.get('content-type')?.split(';')[0] ?? ''], path)
      await reply.body?.cancel()
    }
  })
})

/** Whether the timeline has a pixel in one of the page's colours. */
function hasColour(page: Page, name: string): Promise<boolean> {
  return page.evaluate<boolean>(`{
    const canvas = document.querySelector('.timeline canvas')
    const [red, green, blue] = getComputedStyle(document.documentElement).getPropertyValue('${name}').trim()
      .match(/[0-9a-f]{2}/g).map((part) => parseInt(part, 16))
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height)
    let found = false
    for (let at = 0; at < data.length; at += 4) found ||= data[at] === red && data[at + 1] === green && data[at + 2] === blue
    found
  }`)
}
