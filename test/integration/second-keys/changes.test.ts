import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { type Change, WITHOUT_EFFECT } from './changes.ts'
import { WITH_EFFECT } from './changes-with-effect.ts'
import { coldBuild, EditedProject } from './edited-compile.ts'

const skip = programsMissing('gcc', 'g++', 'clang', 'clang++')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-changes-')))
let node: LoopbackNode
let cold: string
before(async () => {
  if (skip) return
  node = await startLoopbackNode(folder, 'client')
  cold = await coldBuild(folder, node)
})
after(async () => {
  if (node) await stopLoopbackNodes([node])
  rmSync(folder, { recursive: true, force: true })
})

let rows = 0

/** With another command, only the keys of the text can find a result. After a cold build, there are only its files. */
const ROUTES = { text: 'by its text', files: 'by its files' }
type Route = keyof typeof ROUTES

/** Returns a function that writes one side of a change, and gives its command line. */
function sidesOf(project: EditedProject, compiler: string, route: Route, change: Change) {
  const { source = 'a.c', files, links = {}, options = '' } = change
  // No row may find the result of another, or be preprocessed because another's source has its name.
  const own = `row${++rows}-${source}`
  return (side: 0 | 1) => {
    const chosen = (text: string) => text.replace(/«([^|]*)\|([^»]*)»/g, (_, ...sides) => sides[side])
    const texts = Object.entries(files).map(([name, text]) => [name === source ? own : name, chosen(text)])
    project.write(Object.fromEntries(texts))
    for (const [name, target] of Object.entries(links)) {
      rmSync(join(project.cwd, name), { force: true })
      symlinkSync(chosen(target), join(project.cwd, name))
    }
    project.build = route === 'files' ? cold : undefined
    const other = route === 'text' && side === 1 && !change.keepsMacros ? ['-DOTHER_COMMAND'] : []
    const output = options.includes('-o ') ? [] : ['-o', 'a.o']
    const driver = source === 'a.c' ? compiler : { gcc: 'g++', clang: 'clang++' }[compiler]
    return [`${change.driver ?? driver}`, '-c', ...(chosen(options).match(/\S+/g) ?? []), ...other, ...output, own]
  }
}

for (const compiler of ['gcc', 'clang'] as const) {
  for (const route of Object.keys(ROUTES) as Route[]) {
    const applies = ({ only = compiler, needs = route }: Change) => only === compiler && needs === route

    suite(`with ${compiler}, a result is found ${ROUTES[route]} after a change of`, { skip }, () => {
      for (const change of WITHOUT_EFFECT.filter(applies)) {
        test(change.name, async () => {
          const project = new EditedProject(folder, node)
          const side = sidesOf(project, compiler, route, change)
          assert.equal((await project.compare(side(0))).cache, null)
          const job = await project.compare(side(1))
          assert.deepEqual([job.cache, job.noEffect !== undefined], ['local', true])
          assert.equal((await project.compare(side(1))).noEffect, undefined, 'it has been stored under its first key')
        })
      }
    })

    suite(`with ${compiler}, no result is found ${ROUTES[route]} after a change of`, { skip }, () => {
      for (const change of WITH_EFFECT.filter(applies)) {
        test(change.name, { skip: programsMissing(change.driver ?? compiler) }, async () => {
          const project = new EditedProject(folder, node)
          const side = sidesOf(project, compiler, route, change)
          const first = await project.compile(side(0))
          const second = await project.compile(side(1))
          assert.deepEqual([first.ended.exitCode, second.job.cache], [0, null])
          assert.notDeepEqual(second.ended, first.ended, 'the change has an effect')
        })
      }
    })
  }
}
