import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generatedSources } from './generated-sources.ts'

for (const [path, text] of Object.entries(generatedSources()))
  writeFileSync(join(import.meta.dirname, '..', path), text)
