import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { userHome } from '../../base/state/state-folder.ts'
import { databaseHome } from '../../base/system/user-home.ts'
import type { Context } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { isFrozenStatus } from '../nodes/other-version.ts'
import { type ServicePlan, type Step, servicePlan } from './service-plan.ts'
import type { ServiceProgram } from './service-program.ts'
import { windowsAccount } from './windows-task.ts'

export type ServiceContext = Pick<Context, 'stateDirectory' | 'env' | 'terminal' | 'clock' | 'ask'>

/** launchd gives a job 20 s to end. */
const RETRY_FOR_MS = 30_000
const RETRY_EVERY_MS = 500

/** The plan for this machine; undefined if it does not support such a service. */
export function localServicePlan(
  { stateDirectory, env }: ServiceContext,
  scope: 'user' | 'system',
): ServicePlan | undefined {
  const { platform } = process
  const own = userHome({ platform, env, homeFolder: databaseHome() }) ?? '/'
  const config = env.XDG_CONFIG_HOME ?? ''
  const configFolder = isAbsolute(config) ? config : join(own, '.config')
  const user = { userHome: own, userId: process.getuid?.() ?? 0, account: windowsAccount(env) }
  return servicePlan({ platform, scope, ...user, configFolder, stateDirectory })
}

/** Writes the service's files and registers it. If registration fails, the previous files are restored. */
export async function registerService(
  plan: ServicePlan,
  program: ServiceProgram,
  context: ServiceContext,
): Promise<void> {
  const files: readonly ServiceFile[] = [
    { file: plan.file, mode: 0o644, content: plan.description(program) },
    { file: plan.variablesFile, mode: 0o600, content: plan.variablesText(program) },
  ]
  const before = files.map((each) => ({ ...each, content: ifThere(() => readFileSync(each.file)) }))
  makeFolder(dirname(plan.file))
  files.forEach(replaceFile)
  try {
    await runSteps(plan.register, context)
  } catch (error) {
    before.forEach(replaceFile)
    throw error
  }
}

interface ServiceFile {
  readonly file: string
  readonly mode: number
  /** Undefined if the file is not to exist. */
  readonly content: Buffer | string | undefined
}

function replaceFile({ file, mode, content }: ServiceFile): void {
  rmSync(file, { force: true }) // An existing file would keep its permissions.
  if (content === undefined) return
  makeFolder(dirname(file), 0o700)
  writeFileSync(file, content, { mode, flag: 'wx' })
}

/** Stops and unregisters the service. False if it was not installed. */
export async function removeService(plan: ServicePlan, context: ServiceContext): Promise<boolean> {
  if (!existsSync(plan.file)) return false
  await runSteps(plan.remove, context)
  rmSync(plan.file)
  rmSync(plan.variablesFile, { force: true })
  await runSteps(plan.forget, context)
  return true
}

export async function serviceState(plan: ServicePlan, context: ServiceContext) {
  const installed = existsSync(plan.file)
  return { installed, active: installed && (await isRunning(plan, context)), file: plan.file }
}

async function isRunning({ isActive }: ServicePlan, { env, ask }: ServiceContext): Promise<boolean> {
  if (isActive === undefined) return (await ask('status', isFrozenStatus).catch(() => undefined)) !== undefined
  const { status, stdout } = run(isActive.command, env)
  return status === 0 && (isActive.output?.test(stdout) ?? true)
}

/** Runs commands of the service manager. Throws `CommandError` if one fails that is not optional. */
export async function runSteps(steps: readonly Step[], context: ServiceContext): Promise<void> {
  for (const step of steps) {
    const { status, error, stderr } = await runWithRetries(step, context)
    if (status === 0 || step.otherwise === '') continue
    if (step.otherwise === undefined) {
      throw commandFailed(
        `\`${step.command.join(' ')}\` failed: ${error?.message ?? stderr.trim()}`,
        'start the node with `hg node start --detach`',
      )
    }
    context.terminal.err(`${step.otherwise}\n`)
  }
}

async function runWithRetries(
  { command, retryOn = [] }: Step,
  { env, clock }: ServiceContext,
): Promise<SpawnSyncReturns<string>> {
  const until = clock.now() + RETRY_FOR_MS
  for (;;) {
    const result = run(command, env)
    if (!retryOn.includes(result.status ?? 0) || clock.now() >= until) return result
    await clock.sleep(RETRY_EVERY_MS)
  }
}

function run([program = '', ...args]: readonly string[], env: ServiceContext['env']): SpawnSyncReturns<string> {
  return spawnSync(program, args, { env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], windowsHide: true })
}
