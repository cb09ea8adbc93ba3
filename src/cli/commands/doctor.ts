import { type Command, JSON_FLAG, option, printResult } from '../command.ts'
import type { Finding } from '../doctor/diagnosis.ts'
import { EXIT } from '../exit-codes.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { type Paint, PLAIN } from '../terminal/paint.ts'

export const doctor: Command = {
  words: ['doctor'],
  summary: 'check this machine for problems and suggest fixes',
  flags: [JSON_FLAG, option('--report', 'print what a bug report needs, without keys or source code')],
  run: async ({ flags }, context) => {
    if (flags.report === true) {
      const { bugReport, bugReportText } = await import('../doctor/bug-report.ts')
      const report = await bugReport(context)
      printResult(context, flags, { report }, () => bugReportText(report))
      context.terminal.err(
        '\nKeys, compiler arguments and source code are left out; names of machines and files are not. Read it before you post it.\n',
      )
      return EXIT.ok
    }
    const { runChecks } = await import('../doctor/doctor-checks.ts')
    const findings = await runChecks({ ...context, settings: await nodeSettings({}, context) })
    printResult(context, flags, { findings }, (paint) => findings.map((each) => shownFinding(each, paint)).join(''))
    return findings.some(({ verdict }) => verdict === 'bad') ? EXIT.failed : EXIT.ok
  },
}

/** Formats a finding as `ok   compiler: gcc 12.2.0`, followed by its hint if it has one. */
export function shownFinding({ check, verdict, found, todo }: Finding, paint: Paint = PLAIN): string {
  const advice = todo === undefined ? '' : `     hint: ${todo}\n`
  const emphasis = verdict === 'ok' ? paint.good : paint[verdict]
  return `${emphasis(verdict.padEnd(4))} ${paint.strong(LABELS[check] ?? check)}: ${found}\n${advice}`
}

/** `--json` keeps the released names of these checks. */
const LABELS: Readonly<Record<string, string>> = { node: 'Node.js', agent: 'node' }
