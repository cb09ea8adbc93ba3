import { join } from 'node:path'
import { LAUNCHER_SILENCE_MS } from '../base/limits/limits.ts'
import { runLauncher } from './run-launcher.ts'

// Entry point of the JavaScript launcher, used when there is no native one. Bundled to dist/pieces/launcher.js and run
// as dist/launcher.js.

await runLauncher(process.argv.slice(2), {
  silenceMs: LAUNCHER_SILENCE_MS,
  hgbuildFile: join(import.meta.dirname, '..', 'hgbuild.js'),
})
