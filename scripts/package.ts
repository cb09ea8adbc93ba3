import { createHash } from 'node:crypto'
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makePackage } from './packages/make-package.ts'
import { PACKAGE_TARGETS } from './packages/package-targets.ts'
import { zigObstacle } from './packages/zig.ts'

// `npm run package [TARGET...]`: hybridgrid for machines without Node or a C compiler, all made on one Linux machine or Mac, into `packages/`.

const PACKAGE = join(import.meta.dirname, '..')
const OUT = join(PACKAGE, 'packages')

const obstacle =
  process.platform === 'win32' ? 'packages are made on Linux or macOS, which keep file modes' : zigObstacle()
if (obstacle !== undefined) {
  console.error(`error: ${obstacle}`)
  process.exit(1)
}
await import('./build.ts')
const { name } = JSON.parse(readFileSync(join(PACKAGE, 'package.json'), 'utf8'))
const wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PACKAGE_TARGETS)
for (const target of wanted) for (const file of await makePackage(target, { source: PACKAGE, out: OUT })) say(file)
writeChecksums()

/** Of all that is there, as `sha256sum -c` reads them. */
function writeChecksums(): void {
  const lines = globSync(`${name}*.{tar.gz,zip,deb}`, { cwd: OUT })
    .sort()
    .map(
      (file) =>
        `${createHash('sha256')
          .update(readFileSync(join(OUT, file)))
          .digest('hex')}  ${file}\n`,
    )
  writeFileSync(join(OUT, 'SHA256SUMS'), lines.join(''))
}

function say(file: string): void {
  process.stderr.write(`package: ${file}, ${Math.round(statSync(file).size / 2 ** 20)} MiB\n`)
}
