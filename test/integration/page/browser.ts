import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type BrowserContext, chromium, type Page } from 'playwright-core'
import type { LoopbackNode } from '../loopback-node.ts'

const CHROMIUM = '/usr/bin/chromium'
/** For people to look at. */
const PICTURES = join(import.meta.dirname, '../../../screenshots')
const WAIT_MS = 60_000

export const NEEDS_CHROMIUM = { skip: existsSync(CHROMIUM) ? false : 'there is no Chromium' }

/** A browser window, whose tabs share their connections. */
export async function openWindow(): Promise<BrowserContext> {
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] })
  const window = await browser.newContext({ viewport: { width: 1280, height: 800 } })
  window.setDefaultTimeout(WAIT_MS)
  window.on('weberror', (error) => assert.fail(error.error()))
  return window
}

export function addressOf({ status }: LoopbackNode): string {
  return `http://127.0.0.1:${status.httpPort}`
}

export function says(page: Page, text: string | RegExp): Promise<void> {
  return page.getByText(text).first().waitFor()
}

export async function picture(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: join(PICTURES, `${name}.png`), fullPage: true })
}
