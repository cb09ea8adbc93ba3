import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { metricsDocument } from './metrics-document.ts'

const file = join(import.meta.dirname, '../docs/watching.md')
writeFileSync(file, await metricsDocument(readFileSync(file, 'utf8')))
