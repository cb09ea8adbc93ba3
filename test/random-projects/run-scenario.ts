import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type FolderSnapshot, folderSnapshot } from '../integration/oracle/folder-snapshot.ts'
import { runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { onMachinesFileSystem } from '../lab/large-machine.ts'
import { isBuild, type Scenario } from './scenario.ts'

/** What was there after one build of a scenario. */
export interface BuildOutcome {
  readonly step: string
  /** `exit 0`; `killed` for one that never ends. */
  readonly ending: string
  readonly stdout: string
  readonly stderr: string
  readonly files: FolderSnapshot
}

export interface ScenarioContext {
  /** Emptied first. Debug information names it, so builds to be compared have the same. */
  readonly folder: string
  /** What `$GRID` stands for. */
  readonly grid: string
  readonly env: Readonly<Record<string, string>>
  /** Called with the number of each build, from 1. */
  readonly afterBuild?: (build: number) => Promise<void>
}

/** However busy the machine, a step takes less unless it hangs. */
const STEP_MAX_MS = 120_000

/** Writes the project, takes all steps, and looks at everything after each build. */
export async function runScenario(scenario: Scenario, place: ScenarioContext): Promise<readonly BuildOutcome[]> {
  const { folder } = place
  rmSync(folder, { recursive: true, force: true })
  writeScenario(scenario, join(folder, 'project'))
  return onMachinesFileSystem(folder, () => takeSteps(scenario, place))
}

async function takeSteps(scenario: Scenario, place: ScenarioContext): Promise<readonly BuildOutcome[]> {
  const { folder, grid } = place
  // What compilers forget to remove is found like all else.
  const TMPDIR = join(folder, 'tmp')
  mkdirSync(TMPDIR)
  const env = { ...place.env, TMPDIR, GRID: grid }
  const outcomes: BuildOutcome[] = []
  for (const step of scenario.steps) {
    await nextFileTime()
    const options = { cwd: join(folder, 'project'), env, timeoutMs: STEP_MAX_MS }
    const { exitCode, stdout, stderr } = await runCommand(['sh', '-c', step], options)
    if (!isBuild(step)) continue
    const ending = exitCode === undefined ? 'killed' : `exit ${exitCode}`
    outcomes.push({
      step,
      ending,
      stdout: told(stdout, grid),
      stderr: told(stderr, grid),
      files: folderSnapshot(folder),
    })
    await place.afterBuild?.(outcomes.length)
  }
  return outcomes
}

function writeScenario({ files, links }: Scenario, folder: string): void {
  mkdirSync(folder, { recursive: true })
  for (const [name, text] of files) {
    const path = join(folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    if (text.startsWith('#!')) chmodSync(path, 0o755)
  }
  for (const [name, target] of links) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    symlinkSync(target, join(folder, name))
  }
}

/**
 * Without what is drawn anew each time: names of temporary files, and how many commands ninja had ended before. And without
 * hgbuild, where make tells how it is called; the blank behind it stands there plainly, too, unless make cut it off.
 */
function told(text: string, grid: string): string {
  return text
    .replaceAll(`${grid} `, ' ')
    .replaceAll(/\/cc[A-Za-z0-9]{6}\b/g, '/RANDOM')
    .replaceAll(/-[0-9a-f]{6}\.(o|s)\b/g, '-RANDOM.$1')
    .replaceAll(/^\[\d+\/\d+\] /gm, '')
    .replaceAll(/^ /gm, '')
}
