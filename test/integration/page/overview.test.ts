import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, beforeEach, suite, test } from 'node:test'
import type { BrowserContext, Page } from 'playwright-core'
import { eventually } from '../../lab/eventually.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { addressOf, NEEDS_CHROMIUM, openWindow, picture, says } from './browser.ts'

const NOW = Date.now()
const HOSTILE = '<img src=x onerror=alert(1)>.c'

function job(id: number, subject: string, agoMs: number, totalMs: number) {
  const place = { peer: null, way: null, cache: 'local', reason: null, miss: null }
  return { id, build: null, startedAt: NOW - agoMs, subject, compile: true, ...place, phases: { totalMs } }
}

function build(index: number) {
  const counts = { compiles: 1, remote: 0, cached: 1, here: 0, byPeer: {}, costMs: 3_200, savedCpuMs: 3_200 }
  const times = { startedAt: NOW - 9_000 * index, endedAt: NOW - 9_000 * index + 5_000, savedMs: null, expected: null }
  return { id: `b${index}`, command: `make part${index}`, cwd: '/project', exitCode: 0, ...counts, ...times }
}

const JOBS = [
  job(1, 'wide.c', 50_000, 20_000),
  ...Array.from({ length: 199 }, (_, index) => job(index + 2, `narrow${index}.c`, 20_000 - 50 * index, 45)),
  job(201, HOSTILE, 10_050, 45),
]
const BUILDS = Array.from({ length: 30 }, (_, index) => build(index + 1))
const MACHINE = {
  name: 'pi',
  os: 'linux',
  arch: 'x64',
  slots: 1,
  running: 0,
  load: 0,
  upMs: 1,
  joined: true,
  toolchains: [],
}
const RUNNING = { build: null, startedAt: NOW - 900, subject: 'busy.c', peer: 'pi', peerId: 'twin', runs: true }
const EVENT = {
  now: NOW,
  nodes: ['self', 'twin'].map((id) => ({ id, ...MACHINE })),
  lost: [],
  activity: [{ id: 'self', name: 'pi', now: NOW, running: [RUNNING], jobs: JOBS, builds: BUILDS.slice(0, 25) }],
}

suite('the overview of the page, with made-up events', NEEDS_CHROMIUM, () => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-page-'))
  let node: LoopbackNode
  let window: BrowserContext
  let page: Page

  before(async () => {
    ;[node, window] = await Promise.all([startLoopbackNode(folder, 'pi', { flags: ['--slots', '0'] }), openWindow()])
    await window.route('**/events', (route) =>
      route.fulfill({ contentType: 'text/event-stream', body: `data: ${JSON.stringify(EVENT)}\n\n` }),
    )
    await window.route('**/builds', (route) => route.fulfill({ json: BUILDS.map((each) => ({ node: 'pi', ...each })) }))
    await window.route('**/jobs/self/*', (route) =>
      route.fulfill({ json: { name: 'pi', job: JOBS[0], cwd: '/', words: [] } }),
    )
    page = await window.newPage()
  })
  beforeEach(async () => {
    await page.goto(addressOf(node))
    await page.locator('.timeline canvas').waitFor()
  })
  after(async () => {
    await window?.browser()?.close()
    await stopLoopbackNodes(node ? [node] : [])
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  const timeline = () => page.locator('.timeline')
  const shownRange = () => timeline().getAttribute('aria-label')
  /** A point in the first row, at a share of the chart's width. */
  const inFirstRow = async (share: number) => ({
    position: { x: share * ((await timeline().boundingBox())?.width ?? 0), y: 17 },
  })

  test('is at the same place after zooming, selecting a bar and going back', async () => {
    const live = await shownRange()
    await timeline().hover(await inFirstRow(0.35))
    await page.keyboard.down('Control')
    await page.mouse.wheel(0, -120)
    await page.keyboard.up('Control')
    await eventually('it zooms', 10_000, async () => (await shownRange()) !== live)
    const zoomed = await shownRange()
    await timeline().click(await inFirstRow(0.35))
    await says(page, 'Where the time went')
    await page.goBack()
    assert.equal(await shownRange(), zoomed)
  })

  test('scrolls when the wheel turns over the timeline', async () => {
    await timeline().hover()
    await page.mouse.wheel(0, 200)
    await eventually('it scrolls', 10_000, () => page.evaluate<boolean>('scrollY > 0'))
  })

  test('lists the compiles of a merged bar, with their names as text', async () => {
    await timeline().click(await inFirstRow(0.75))
    await says(page, /^200 compiles$/)
    await page.getByRole('link', { name: HOSTILE }).waitFor()
    await picture(page, 'merged-bar')
  })

  test('leads to a bar’s compile by keyboard', async () => {
    await page.getByRole('button', { name: 'Live' }).focus()
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key)
    await says(page, /^202 compiles$/)
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key)
    await says(page, 'Where the time went')
  })

  test('lists earlier builds on request, and returns to them', async () => {
    const links = page.getByRole('link', { name: /^make/ })
    assert.equal(await links.count(), 20)
    await page.getByRole('button', { name: 'Show earlier builds' }).click()
    await page.getByRole('link', { name: 'make part30' }).click()
    await says(page, 'Build not found')
    await page.goBack()
    await says(page, 'make part30')
    assert.equal(await links.count(), 30)
    assert.ok(await page.evaluate('scrollY > 0'))
  })

  test('counts a compile only on the machine that runs it, and names one that has not answered', async () => {
    const slots = await page.getByRole('cell', { name: /busy$/ }).allTextContents()
    assert.deepEqual(slots, ['0 of 1 busy', '1 of 1 busy'])
    assert.deepEqual(await page.locator('.names li').allTextContents(), ['pi (self)', 'pi (twin)'])
    await says(page, 'Builds may be missing, because pi did not answer.')
  })

  test('gives the CPU time that a build saved, if it did not end sooner', () => says(page, '3.2 s of CPU time'))
})
