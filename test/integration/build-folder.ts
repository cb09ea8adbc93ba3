import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')

/** A small project in a folder of its own, with a node of its own that ends with the test. */
export class BuildFolder {
  readonly path: string
  readonly env: Readonly<Record<string, string>>

  constructor(t: TestContext, files: Readonly<Record<string, string>>, env: Readonly<Record<string, string>> = {}) {
    this.path = realpathSync(mkdtempSync(join(tmpdir(), 'hg-build-')))
    undo(t, () => rmSync(this.path, { recursive: true, force: true, maxRetries: 3 }))
    this.env = {
      ...machineEnvironment(),
      HG_HOME: join(this.path, 'state/home'),
      HG_MDNS: 'off',
      HG_PORT: '0',
      HG_HTTP_PORT: '0',
      CCACHE_DIR: join(this.path, 'ccache'),
      ...env,
    }
    mkdirSync(join(this.path, 'state/home'), { recursive: true })
    bringKnownCompilers(join(this.path, 'state/home'))
    for (const [file, text] of Object.entries(files)) this.write(file, text)
    undo(t, () => runCommand([join(BIN, 'hg'), 'node', 'stop'], { env: this.env }))
  }

  read(file: string): string {
    return readFileSync(join(this.path, file), 'utf8')
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.path, file)), { recursive: true })
    writeFileSync(join(this.path, file), text)
  }

  /** What it and the command said. */
  hgbuild(...words: readonly string[]): Promise<string> {
    return this.run(join(BIN, 'hgbuild'), ...words)
  }

  /** Starts a node as a build does. A known build would not, unless it is verbose. */
  async startNode(): Promise<void> {
    await this.hgbuild('-v', 'true')
  }

  async stopNode(): Promise<void> {
    await this.run(join(BIN, 'hg'), 'node', 'stop')
  }

  async run(...words: readonly string[]): Promise<string> {
    const result = await runCommand(words, { cwd: this.path, env: this.env })
    assert.equal(result.exitCode, 0, describeResult(result))
    await nextFileTime()
    return result.stdout + result.stderr
  }

  /** Removes all that `hgbuild` made outside of the project. */
  async forget(): Promise<void> {
    await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env: this.env })
    rmSync(join(this.path, 'state'), { recursive: true })
  }
}
