import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { EXCLUSIONS } from './unit-test-exclusions.ts'

// `npm run test:unit [OPTION...] [unit|sim|contract]...`: unit tests, simulations and contract tests, on any platform. Options go to `node --test`.

const ROOT = join(import.meta.dirname, '../..')
const FOLDERS = ['unit', 'sim', 'contract']
const { folders = FOLDERS, options = [] } = Object.groupBy(process.argv.slice(2), (arg) =>
  FOLDERS.includes(arg) ? 'folders' : 'options',
)
const exclusions = EXCLUSIONS[process.platform] ?? []
for (const { why, files = [], tests = [] } of exclusions) {
  console.error(
    `not run on ${process.platform} (${why}):\n${[...files, ...tests].map((name) => `  ${name}\n`).join('')}`,
  )
}
const excluded = new Set(exclusions.flatMap(({ files = [] }) => files.map((file) => `test/unit/${file}.test.ts`)))
const files = globSync(
  folders.map((folder) => `test/${folder}/**/*.test.ts`),
  { cwd: ROOT },
)
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => !excluded.has(file))
const skips = exclusions.flatMap(({ tests = [] }) => tests).map((name) => `--test-skip-pattern=^${RegExp.escape(name)}`)
const args = ['--test', '--test-isolation=none', ...skips, ...options, ...files.sort()]
process.exitCode = spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' }).status ?? 1
