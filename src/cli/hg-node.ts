import { nodeStart } from './commands/node-start.ts'
import { runHgProcess } from './hg-process.ts'

// Entry point of `hg node start`, which a machine's first build waits for. It loads no other command.

void runHgProcess({ node: [nodeStart] })
