import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { silentLog } from '../../src/base/log.ts'
import type { Toolchain, ToolchainId } from '../../src/toolchain/toolchain.ts'
import { findInPath, programFolders } from '../../src/toolchain/toolchain-driver.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { behaviourOf, equivalenceArgsFor, versionLine } from '../../src/tools/cc/equivalence/equivalence.ts'
import { compileProbe } from '../../src/tools/cc/toolchain/probes.ts'
import { kindOf } from '../../src/tools/registry.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-equivalent-')))
const registry = new ToolchainRegistry(
  { kindOf, clock: systemClock, log: silentLog },
  { cacheFile: join(folder, 'known.json') },
)
after(async () => {
  await registry.flush()
  rmSync(folder, { recursive: true, force: true })
})
const components = { processes: toolchainProcesses, temporaryFolder: folder }
const FOLDERS = (process.env['PATH'] ?? '').split(':')

/** What a machine of another kind would tell of the same compiler, whose files there are others. */
async function accountFor(own: Toolchain, identity: string, target: string) {
  const args = own.target === target ? [] : [`--target=${target}`]
  const pathFolders = programFolders(own)
  const probe = await compileProbe({ ...components, pathFolders }, own.driver, args)
  const lines = [own.family, 'c', target, versionLine(identity), `driver ${sha256('other files')}`, `probe ${probe}`]
  return { identity: lines.join('\n'), behaviour: await behaviourOf(components, { ...own, args }) }
}

for (const [name, target] of [
  ['clang', 'aarch64-unknown-linux-gnu'],
  ['gcc', undefined],
] as const) {
  const path = findInPath(name, FOLDERS)
  suite(`${name} in the place of one on another kind of machine`, { skip: path === undefined && 'not here' }, () => {
    test('is equivalent only where it behaves the same', async () => {
      const own = await registry.byDriver(path ?? '')
      assert(own !== undefined)
      const identity = await registry.identityOf(own)
      assert(identity !== undefined)
      assert.equal(sha256(identity), own.id)
      const ownVersion = versionLine(identity) ?? ''
      const wanted = target ?? own.target
      const account = await accountFor(own, identity, wanted)
      const argsFor = (told: typeof account, id = sha256(told.identity)) =>
        equivalenceArgsFor(components, { own, ownVersion }, id as ToolchainId, told)
      assert.deepEqual(await argsFor(account), target === undefined ? [] : [`--target=${target}`])

      const changed = (from: string | RegExp, to: string) => ({
        ...account,
        identity: account.identity.replace(from, to),
      })
      assert.equal(await argsFor(account, own.id), undefined, 'the text belongs to the id')
      assert.equal(
        await argsFor(changed(ownVersion, `${ownVersion}+security1`)),
        undefined,
        'a later revision may do other things',
      )
      assert.equal(
        await argsFor(changed(/probe .*/, `probe ${sha256('')}`)),
        undefined,
        'the object of the probe is another',
      )
      assert.equal(await argsFor({ ...account, behaviour: `${account.behaviour}!` }), undefined, 'it behaves otherwise')
    })
  })
}
