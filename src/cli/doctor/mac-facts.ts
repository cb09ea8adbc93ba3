import { outputOf } from '../../base/system/child-processes.ts'
import type { Context } from '../command.ts'
import { PROGRAM_MAX_MS } from './doctor-checks.ts'

/** Apple documents neither behaviour of its tools in /usr/bin. Both decide how often a build has to ask the compiler. */
const QUESTIONS = [
  {
    question: 'make sets SDKROOT',
    script: `printf 'a:\\n\\t@echo $$SDKROOT\\n' | /usr/bin/make -f -`,
    sign: /\S/,
  },
  {
    question: 'cc searches /usr/local/include despite -isysroot',
    script: `sdk=$(/usr/bin/xcrun --show-sdk-path) && /usr/bin/cc -isysroot "$sdk" -### -c -x c /dev/null 2>&1`,
    sign: /"(?:-I)?\/usr\/local\/include"/,
  },
] as const

/** Lines for a bug report that only a real Mac can supply. The user's variables would hide what the tools do by themselves. */
export function macFacts({ DEVELOPER_DIR }: Context['env']): Promise<readonly string[]> {
  const options = { env: { PATH: '/usr/bin:/bin', DEVELOPER_DIR }, timeout: PROGRAM_MAX_MS }
  return Promise.all(
    QUESTIONS.map(async ({ question, script, sign }) => {
      const printed = await outputOf(['/bin/sh', '-c', script], options)
      return `${question}: ${printed === undefined ? 'unknown' : sign.test(printed) ? 'yes' : 'no'}`
    }),
  )
}
