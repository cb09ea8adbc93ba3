import { parseJson } from '../../../base/data/json.ts'
import { fields, list, text } from '../../../base/data/shape.ts'
import { type BackendFiles, type BackendOptions, TRIPLE } from './backend-args.ts'

export interface DistributorJobs {
  readonly options: Omit<BackendOptions, 'passed'>
  readonly jobs: readonly BackendFiles[]
}

/** Chromium has about 50,000 modules. */
const MODULES_MAX = 1_000_000
const texts = list(text, MODULES_MAX)
const isDescription = fields({
  common: fields({ args: texts, inputs: texts }),
  jobs: list(fields({ args: texts, outputs: texts }), MODULES_MAX),
})

const COMMON_ARGS =
  /^-c\0--target=([^\0]+)\0-O(\d)\0-faddrsig\0-ffunction-sections\0-fdata-sections\0(-fpic\0)?-Wno-unused-command-line-argument$/
const INDEX_OPTION = '-fthinlto-index='

/** Parses the file that lld gives a distributor (https://llvm.org/docs/DTLTO.html). Undefined if it asks for anything new. */
export function parseDistributorJobs(json: string): DistributorJobs | undefined {
  const description = parseJson(json)
  if (!isDescription(description) || description.common.inputs.length > 0) return undefined
  const [, triple = '', level, pic] = COMMON_ARGS.exec(description.common.args.slice(1).join('\0')) ?? []
  if (!TRIPLE.test(triple) || (level !== '2' && level !== '3')) return undefined
  const jobs: BackendFiles[] = []
  for (const { args, outputs } of description.jobs) {
    const [module = '', index = '', dashO, output = ''] = args
    const isUsual = args.length === 4 && index.startsWith(INDEX_OPTION) && dashO === '-o'
    if (!isUsual || outputs.length !== 1 || outputs[0] !== output) return undefined
    jobs.push({ module, index: index.slice(INDEX_OPTION.length), output })
  }
  const areDistinct = new Set(jobs.map(({ module }) => module)).size === jobs.length
  return areDistinct ? { options: { triple, level, isPic: pic !== undefined }, jobs } : undefined
}
