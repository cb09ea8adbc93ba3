import { SECTIONS } from './commands.ts'
import { runHgProcess } from './hg-process.ts'

// Entry point of `hg` and `hybridgrid`.

await runHgProcess(SECTIONS)
