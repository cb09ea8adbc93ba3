import { linkSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SimRandom } from '../sim/random.ts'
import type { RecordedCall } from './compare-groups.ts'

const [HEADERS, SOURCES] = [6, 10]

/** Writes sources that reach their headers by several names, and try to leave state behind for each other. */
export function writeRandomSources(cwd: string, seed: number): readonly RecordedCall[] {
  const random = new SimRandom(seed)
  const rarely = (share: number, lines: readonly string[]) => (random.float() < share ? `${random.pick(lines)}\n` : '')
  const oddShare = random.pick([0.03, 0.1, 0.4])
  const nameOf = (header: number) => `h${header}${['', ' $#', 'é', '-'.repeat(seed % 40)][header % 4]}.h`
  const includes = (headers: number) =>
    Array.from({ length: headers }, () => {
      const folder = rarely(oddShare, [
        './',
        '../inc/',
        '../link/',
        '../soft/',
        '../hard/',
        'inc/',
        `${cwd}/inc/`,
      ]).trim()
      const path = folder + nameOf(Math.floor(random.float() * headers))
      const name = random.pick([`"${path}"`, `<${path}>`])
      return rarely(0.5, [`#include ${name}`, `#include ${name}`, `#if __has_include(${name})\nfound\n#endif`])
    }).join('')
  const body = (headers: number) =>
    `${includes(headers)}__FILE__ __COUNTER__ __BASE_FILE__ VALUE\n${rarely(0.15, STATE)}`

  for (const folder of ['inc', 'soft', 'hard']) mkdirSync(join(cwd, folder), { recursive: true })
  symlinkSync('inc', join(cwd, 'link'))
  for (let header = 0; header < HEADERS; header += 1) {
    const [name, text] = [nameOf(header), rarely(0.1, ['#pragma GCC system_header']) + body(header)]
    const guarded = [text, `#pragma once\n${text}`, `#ifndef H${header}\n#define H${header}\n${text}#endif\n`]
    writeFileSync(join(cwd, 'inc', name), random.pick(guarded))
    symlinkSync(`../inc/${name}`, join(cwd, 'soft', name))
    linkSync(join(cwd, 'inc', name), join(cwd, 'hard', name))
  }
  const options = [
    random.pick(['-Iinc', '-I./inc', '-isystemlink', `-I${cwd}/inc`]),
    '-I.',
    '-Wundef',
    random.pick(['-MD', '-MMD']),
  ]
  return Array.from({ length: SOURCES }, (_, at) => {
    const other = at > 0 ? rarely(0.1, [`#include "s${at - 1}.c"`]) : ''
    writeFileSync(join(cwd, `s${at}.c`), rarely(0.05, SILENCERS) + other + body(HEADERS) + rarely(0.08, DIAGNOSTICS))
    const targets = random.pick([[], ['-MP'], ['-MT', 't'.repeat(60 + at), '-MQ', 'a $b#', '-MP']])
    return { cwd, args: [...options, ...targets, '-c', `s${at}.c`, '-o', `s${at}.o`] }
  }).reverse()
}

const STATE = [
  '#define VALUE 1',
  '#pragma push_macro("VALUE")',
  '#line 7 "inc/h0.h"',
  '#pragma GCC diagnostic ignored "-Wcast-qual"',
  '#include <stddef.h>',
]
const SILENCERS = ['#pragma clang diagnostic ignored "-Wundef"', '_Pragma("GCC diagnostic ignored \\"-Weverything\\"")']
const DIAGNOSTICS = ['#if UNDEFINED\n#endif', '#warning odd', '#error wrong', '#include "missing.h"']
