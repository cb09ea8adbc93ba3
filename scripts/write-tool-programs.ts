import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { toolProgramFiles } from './tool-programs.ts'

for (const [path, text] of Object.entries(toolProgramFiles()))
  writeFileSync(join(import.meta.dirname, '..', path), text)
