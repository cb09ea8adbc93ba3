import type { Scenario } from './scenario.ts'

/** Whether what was found is still there. */
export type Fails = (scenario: Scenario) => Promise<boolean>

/** A scenario as a list of parts of one kind, and the scenario that is left of some of them. */
interface Cut {
  readonly parts: readonly string[]
  keep(parts: readonly string[]): Scenario
}

/** A smaller scenario that still fails, without what can be left out: steps, files, paragraphs, lines, words. Ends early when `isOver`. */
export async function shrink(scenario: Scenario, fails: Fails, isOver: () => boolean): Promise<Scenario> {
  let smallest = scenario
  const cutAll = async (cut: Cut) => {
    const parts = await fewest(cut.parts, (left) => fails(cut.keep(left)), isOver)
    if (parts.length < cut.parts.length) smallest = cut.keep(parts)
  }
  await cutAll(stepsOf(smallest))
  await cutAll(filesOf(smallest))
  for (const parted of ['\n\n', '\n', ' ']) {
    for (const path of smallest.files.keys()) await cutAll(textOf(smallest, path, parted))
  }
  await cutAll(filesOf(smallest))
  await cutAll(stepsOf(smallest))
  return smallest
}

function stepsOf(scenario: Scenario): Cut {
  return { parts: scenario.steps, keep: (steps) => ({ ...scenario, steps }) }
}

function filesOf(scenario: Scenario): Cut {
  const { files, links } = scenario
  const among = (paths: readonly string[]) => {
    const left = new Set(paths)
    return ([path]: readonly [string, string]) => left.has(path)
  }
  return {
    parts: [...files.keys(), ...links.keys()],
    keep: (paths) => ({
      ...scenario,
      files: new Map([...files].filter(among(paths))),
      links: new Map([...links].filter(among(paths))),
    }),
  }
}

function textOf(scenario: Scenario, path: string, parted: string): Cut {
  const parts = (scenario.files.get(path) ?? '').split(parted)
  return { parts, keep: (left) => ({ ...scenario, files: new Map([...scenario.files, [path, left.join(parted)]]) }) }
}

/** Leaves out ever smaller runs of parts, as long as what is left fails. Twins among them do no harm: it goes by place. */
export async function fewest(
  parts: readonly string[],
  fail: (left: readonly string[]) => Promise<boolean>,
  isOver: () => boolean,
): Promise<readonly string[]> {
  let left = parts
  for (let size = Math.ceil(parts.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < left.length && !isOver();) {
      const without = left.toSpliced(at, size)
      if (await fail(without)) left = without
      else at += size
    }
  }
  return left
}
