import { percent } from '../../builds/verdict.ts'
import { describeConditions, type Trial } from '../trial.ts'
import type { CommandsRebuilt } from './rebuild.ts'

/** A package's builds, with the revision of hybridgrid that they tried. */
export interface CommandsResult extends CommandsRebuilt {
  readonly trial: Trial
  readonly kinds: readonly string[]
  readonly revision: string
}

const REASONS_SHOWN = 12

/** A few lines for a package, and one more for each difference. */
export function describePackage(result: CommandsResult): string {
  const { trial, kinds, differences, outputs, edits, edited } = result
  const verdict = differences.length > 0 ? 'DIFFERS' : 'equal'
  const effect = edits.fails ? 'the plain build fails too' : `${edits.changed} outputs change`
  return [
    `${trial.name} (${[...kinds, describeConditions(trial)].join(', ')}): ${verdict}, ${outputs.count} outputs, ${outputs.unreproducible} not reproducible`,
    ...savings([result]),
    `after editing ${edits.paths.join(', ') || 'nothing'}: ${effect}, ${edited.cached} of ${edited.count} commands cached`,
    ...differences,
  ].join('\n  ')
}

/** The totals, and the reasons for the costliest commands that the third builds ran again. */
export function describeSample(results: readonly CommandsResult[]): string {
  const uncached = results.flatMap(({ third }) => third.uncached)
  const reasons = [...Map.groupBy(uncached, ({ reason }) => reason)]
    .map(([reason, these]) => ({ reason, ms: sum(these, ({ ms }) => ms) }))
    .sort((one, other) => other.ms - one.ms)
  return [
    `${results.length} packages, tried at ${[...new Set(results.map(({ revision }) => revision))].join(', ')}`,
    `builds that differ: ${results.filter(({ differences }) => differences.length > 0).length}`,
    `outputs: ${sum(results, ({ outputs }) => outputs.count)}, not reproducible: ${sum(results, ({ outputs }) => outputs.unreproducible)}`,
    ...savings(results),
    'the costliest commands that were not cached:',
    ...reasons.slice(0, REASONS_SHOWN).map(({ reason, ms }) => `  ${(ms / 1000).toFixed(1).padStart(7)} s  ${reason}`),
  ].join('\n')
}

function savings(results: readonly CommandsResult[]): readonly string[] {
  const commands = results.map(({ third }) => third)
  const saved = sum(commands, ({ savedCpuMs }) => savedCpuMs)
  const all = saved + sum(commands, ({ cpuMs }) => cpuMs)
  const plain = sum(results, ({ outsideCompilers }) => outsideCompilers.plain)
  const third = sum(results, ({ outsideCompilers }) => outsideCompilers.third)
  return [
    `third build: ${sum(commands, ({ cached }) => cached)} of ${sum(commands, ({ count }) => count)} commands cached, with ${percent(saved / (all || 1))} of their ${(all / 1000).toFixed(1)} s of CPU time`,
    `CPU time outside compilers, with hybridgrid's own: ${third.toFixed(1)} s against ${plain.toFixed(1)} s plain, ${percent(1 - third / (plain || 1))} saved`,
  ]
}

function sum<T>(values: readonly T[], value: (each: T) => number): number {
  return values.reduce((total, each) => total + value(each), 0)
}
