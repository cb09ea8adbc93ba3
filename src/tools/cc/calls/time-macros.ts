import type { ClockUse } from '../../../cache/cacheable.ts'

/** Combines the time macros found in a compile's files with its arguments, which can use or redefine them. */
export function clockUse(inFiles: ClockUse, args: readonly string[]): ClockUse {
  const defined = new Set<string>()
  const named = new Set<string>()
  let before = ''
  for (const arg of args) {
    if (arg.includes('__')) {
      const definition = before === '-D' ? arg : arg.startsWith('-D') ? arg.slice(2) : ''
      const [name = ''] = DEFINED.exec(definition) ?? []
      if (name !== '') defined.add(name)
      for (const [clock] of (name === '' ? arg : definition.slice(name.length)).matchAll(CLOCK)) named.add(clock)
    }
    before = arg
  }
  const uses = (found: boolean, clock: string) => (found || named.has(clock)) && !defined.has(clock)
  return {
    usesDate: uses(inFiles.usesDate, '__DATE__'),
    usesTime: uses(inFiles.usesTime, '__TIME__'),
    usesTimestamp: uses(inFiles.usesTimestamp, '__TIMESTAMP__'),
  }
}

const CLOCK = /__(?:DATE|TIME|TIMESTAMP)__/g
const DEFINED = /^__(?:DATE|TIME|TIMESTAMP)__(?=$|=)/
