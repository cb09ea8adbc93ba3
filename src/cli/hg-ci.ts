import { cacheExport, cacheImport } from './commands/cache-archive.ts'
import { cacheFlush } from './commands/cache-flush.ts'
import { runHgProcess } from './hg-process.ts'

// Entry point of the commands that a CI job runs before and after its build. It loads no other command.

void runHgProcess({ cache: [cacheImport, cacheExport, cacheFlush] })
