import { existsSync, readdirSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { alteredTwin, inventedFile } from './altered-files.ts'
import { type Change, type Entry, isDirectory, withChange } from './change.ts'
import { isExempt } from './exempt-paths.ts'
import { isWithin, type Outcome, type Project, type Trace } from './project.ts'

/** A plain call before any change. */
export interface Baseline {
  readonly project: Project
  readonly outcome: Outcome
  readonly trace: Trace
}

/** Enough to get from a missing `lib64` to `lib64/gcc/TARGET/VERSION` and a file in there. */
const STEPS_MAX = 5
const DIRECTORY: Entry = { kind: 'directory' }
const VERSION = /^(\D*)(\d+)([.\d]*)$/

/** Looks for a change at or below `path` after which the plain call ends differently. No node takes part. */
export async function findChange(baseline: Baseline, path: string): Promise<Change | undefined> {
  for (const change of firstSteps(baseline.trace, path)) {
    const found = await extend(baseline, path, change, STEPS_MAX)
    if (found !== undefined) return found
  }
  return undefined
}

export async function hasEffect({ project, outcome }: Baseline): Promise<boolean> {
  return project.hasProgram && !isDeepStrictEqual(await project.run(), outcome)
}

function firstSteps(trace: Trace, path: string): readonly Change[] {
  const each = (...entries: readonly Entry[]) => entries.map((entry) => new Map([[path, entry]]))
  const use = trace.get(path)
  if (isDirectory(path)) return use === 'listed' ? [newerEntry(trace, path, path)] : []
  if (existsSync(path)) return use === 'read' ? each(alteredTwin(path)) : each({ kind: 'absent' })
  if (use === 'listed') return each(DIRECTORY)
  const twin = twinFor(trace, path)
  if (twin || use === 'missed' || /\.[a-z]+$/.test(path)) return each(twin ?? inventedFile(path))
  return isKnownDirectory(trace, path) ? each(DIRECTORY) : each(inventedFile(path), DIRECTORY)
}

/** While a new directory has no effect, it gets what the call looks for in there. */
async function extend(baseline: Baseline, path: string, change: Change, steps: number): Promise<Change | undefined> {
  const more = await withChange(change, async () => {
    if (await hasEffect(baseline)) return 'enough'
    if (steps === 1 || !isDirectory(path)) return []
    return [...(await baseline.project.trace())]
      .filter(([each]) => isWithin(each, path) && !isExempt(each) && (change.has(each) || !baseline.trace.has(each)))
      .flatMap(([each, use]) => [...wanted(baseline.trace, each, use)])
      .filter(([each]) => !existsSync(each))
  })
  if (more === 'enough') return change
  return more.length > 0 ? extend(baseline, path, new Map([...change, ...more]), steps - 1) : undefined
}

function wanted(trace: Trace, path: string, use: string): Change {
  if (!existsSync(path)) {
    const entry = twinFor(trace, path) ?? (isKnownDirectory(trace, path) ? DIRECTORY : undefined)
    return new Map(entry && [[path, entry]])
  }
  if (use !== 'listed' || readdirSync(path).length > 0) return new Map()
  const models = [...trace.keys()].filter((each) => trace.get(each) === 'listed' && isDirectory(each))
  return new Map(models.flatMap((model) => [...newerEntry(trace, model, path)]))
}

/** An altered copy of a file with the same name that the call has read elsewhere. A shared library may shadow an archive. */
function twinFor(trace: Trace, path: string): Entry | undefined {
  const nameOf = (file: string) => basename(file).replace(/\.so$/, '.a')
  const [model] =
    [...trace].find(([each, use]) => use === 'read' && nameOf(each) === nameOf(path) && isFile(each)) ?? []
  return model === undefined ? undefined : alteredTwin(model)
}

function isKnownDirectory(trace: Trace, path: string): boolean {
  return [...trace.keys()].some((each) => each.includes(`/${basename(path)}/`) && existsSync(each))
}

/** Puts the last entry of `model` that the call has used into `directory`, altered and with a higher version. */
function newerEntry(trace: Trace, model: string, directory: string): Change {
  const used = [...trace.keys()].filter((path) => path !== model && isWithin(path, model) && existsSync(path))
  const names = used.map((path) => relative(model, path).replace(/\/.*/, ''))
  const name = names.findLast((each) => VERSION.test(each)) ?? names.at(-1)
  if (name === undefined) return new Map([[join(directory, 'new'), inventedFile('new')]])
  const newer = VERSION.test(name)
    ? name.replace(/\d+/, (major) => String(Number(major) + 50))
    : name.replace(/(?:\.\w+)?$/, '2$&')
  return new Map(alteredCopy(trace, join(model, name), join(directory, newer)))
}

/** What the call has not read is only linked. */
function alteredCopy(trace: Trace, from: string, to: string): readonly (readonly [string, Entry])[] {
  if (!isDirectory(from)) return [[to, alteredTwin(from)]]
  const read = [...trace.keys()].filter((path) => trace.get(path) === 'read')
  const entries = readdirSync(from).flatMap((name) => {
    const [target, path] = [join(from, name), join(to, name)]
    const isRead = existsSync(target) && read.some((each) => isWithin(each, target))
    return isRead ? alteredCopy(trace, target, path) : [[path, { kind: 'link', target }] as const]
  })
  return [[to, DIRECTORY], ...entries]
}

function isFile(path: string): boolean {
  return existsSync(path) && !isDirectory(path)
}
