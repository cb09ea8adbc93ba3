import { printable } from '../../base/data/printable.ts'
import { isMismatchList } from '../../tools/cc/plans/scanner-checks.ts'
import { askList } from '../agent-client.ts'
import type { CheckContext, Diagnosis } from '../doctor/diagnosis.ts'
import { DOCTOR_ADVICE } from '../doctor/doctor-advice.ts'
import { counted } from '../terminal/wording.ts'

/** Reports the sources for which the compiler read a file that the include scanner had missed. */
export async function checkScanner({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const mismatches = await askList(ask, 'scanner-mismatches', isMismatchList)
  const latest = mismatches.at(-1)
  if (latest === undefined) return []
  const more = mismatches.length === 1 ? '' : `, and files of ${counted(mismatches.length - 1, 'other source')}`
  return [
    {
      verdict: 'warn',
      found: `the include scanner missed ${printable(latest.file)} for ${printable(latest.source)}${more}`,
      todo: DOCTOR_ADVICE['report-scanner'],
    },
  ]
}
