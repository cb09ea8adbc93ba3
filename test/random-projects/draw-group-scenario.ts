import { SimRandom } from '../sim/random.ts'
import type { Scenario } from './scenario.ts'

const [HEADERS, SOURCES] = [4, 20]
/** Recipes that change what the following sources read, while their guesses are under way. */
const EDITS = [
  'echo \'"edited",\' >>inc/h0.h',
  'sed -i "s/in inc/is new/" inc/h1.h',
  'cp other/h0.h h0.h',
  'cp other/h1.h h1.h; sleep 0.2; rm h1.h',
  'mv inc/h2.h away; sleep 0.2; mv away inc/h2.h',
  'ln -sfn other link',
  'echo "#error stop" >>s17.c',
]

/** A serial build with enough sources for groups. Its objects record the names and the contents of their headers. */
export function drawGroupScenario(seed: number): Scenario {
  const random = new SimRandom(seed)
  const rarely = (share: number, texts: readonly string[]) => (random.float() < share ? random.pick(texts) : '')
  const includes = (count: number) =>
    Array.from({ length: count }, (_, at) =>
      rarely(0.6, [`#include "${rarely(0.1, ['../inc/', '../link/', './'])}h${at}.h"\n`]),
    ).join('')
  const files = new Map<string, string>()
  for (const folder of ['inc', 'other'])
    for (let at = 0; at < HEADERS; at += 1)
      files.set(`${folder}/h${at}.h`, `${rarely(0.5, ['#pragma once\n'])}${includes(at)}__FILE__, "in ${folder}",\n`)
  const goals = Array.from({ length: SOURCES }, (_, at) => {
    const first = rarely(0.05, ['#pragma clang diagnostic ignored "-Wundef"\n'])
    const last = rarely(0.05, ['#if UNDEFINED\n#endif\n'])
    files.set(`s${at}.c`, `${first}const char *s${at}[] = {\n${includes(HEADERS)}"${seed}"};\n${last}`)
    return `s${at}.o`
  })
  const edits = ['early', 'late'].map((name) => `${name}: ; ${random.pick(EDITS)}`)
  goals.splice(random.integer(4, 12), 0, 'late')
  goals.splice(2, 0, 'early')
  const compiler = `clang-${random.pick([14, 19, 22])}`
  const flags = [
    '-Wundef',
    random.pick(['-Iinc', '-Ilink']),
    random.pick(['-MD', '-MMD -MP', '']),
    rarely(0.3, ['-xc++']),
  ]
  files.set(
    'Makefile',
    [`CC = ${compiler}`, `CFLAGS = ${flags.join(' ')}`, `all: ${goals.join(' ')}`, ...edits, ''].join('\n'),
  )
  return { files, links: new Map([['link', 'inc']]), steps: ['$GRID make -k'] }
}
