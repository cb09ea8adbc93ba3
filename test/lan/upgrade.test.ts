import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { packageVersion } from '../../src/cli/package-folder.ts'
import { buildReleased, LAST_RELEASE, releasedMissing } from '../integration/versions/released-program.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { meshComplete } from '../lab/mesh.ts'
import { newMachines, succeeds } from '../lab/new-machines.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const skip = labMissing() || releasedMissing() || programsMissing('make')
const NOTICED_MS = 60_000

/** Two machines, and a function that runs a script with the last release on one of them. */
async function releasedDesk(t: TestContext) {
  const released = await buildReleased()
  t.after(() => rmSync(released, { recursive: true, force: true }))
  const lab = newMachines(t, 2)
  const [desk, pi] = [lab.host(1), lab.host(2)]
  for (const name of ['own', 'early', 'late']) writeFileSync(join(desk.folder, `${name}.c`), `int ${name};\n`)
  return { desk, pi, old: (host: Host, script: string) => succeeds(host, `PATH=${released}/bin:$PATH; ${script}`) }
}

for (const [kind, makeKey] of Object.entries({ 'an automatic': 'true', 'a supplied': 'hg mesh key new' })) {
  test(`an open mesh falls apart, says once whom to invite, and withholds a machine’s results until it joins, with ${kind} key`, {
    skip,
  }, async (t) => {
    const { desk, pi, old } = await releasedDesk(t)
    await old(desk, 'hg node start --detach --slots 0; hg toolchains; hgbuild make -s own.o')
    await old(pi, 'hg node start --detach; hg toolchains')
    await eventually('the two meet', NOTICED_MS, async () => /^h2 .*gcc/m.test(await old(desk, 'hg peers')))
    assert.match(await old(desk, 'hgbuild make -s early.o late.o'), /2 on h2/)
    for (const host of [desk, pi]) {
      await flushNodes(host.home)
      await old(host, 'hg node stop')
    }

    assert.match(
      await succeeds(desk, `${makeKey}; hg node start --detach`),
      /are no longer used: h2; run `hg mesh invite` on one machine/,
    )
    await nodesReady(desk.home)
    assert.match(await succeeds(desk, 'hgbuild make -sB own.o'), /^hybridgrid: 1 compile: 1 cached[^\n]*$/)
    assert.match(await succeeds(desk, 'hgbuild make -sB early.o'), /^hybridgrid: 1 compile: 1 here[^\n]*$/)
    await flushNodes(desk.home)
    assert.match(await succeeds(desk, 'hg cache export archive'), /exported 2 results/)
    assert.doesNotMatch(await succeeds(desk, 'hg node stop; hg node start --detach'), /no longer used/)

    await succeeds(pi, `hg mesh join ${await succeeds(desk, 'hg mesh invite 2>/dev/null')}`)
    await meshComplete([desk, pi], NOTICED_MS)
    await succeeds(pi, 'hg node stop')
    await nodesReady(desk.home)
    assert.match(await succeeds(desk, 'hgbuild make -sB late.o'), /1 compile: 1 cached/)
  })
}

test('a member of the last release is named with what to do, and works again after its upgrade', {
  skip,
}, async (t) => {
  const { desk, pi, old } = await releasedDesk(t)
  await old(pi, `hg mesh join ${await old(desk, 'hg mesh invite 2>/dev/null')}`)
  await eventually('the two meet', NOTICED_MS, async () => /^h2 /m.test(await old(desk, 'hg peers')))
  assert.doesNotMatch(await succeeds(desk, 'hg node stop; hg node start --detach'), /alone|no longer used/)

  const problem = `h2 runs ${LAST_RELEASE.version}, and this machine ${packageVersion}`
  await eventually('the mismatch is noticed', NOTICED_MS, async () =>
    (await succeeds(desk, 'hg peers')).includes(`${problem}\n  hint: upgrade h2`),
  )
  assert.ok((await succeeds(desk, 'hgbuild make -s own.o')).includes(`hybridgrid: ${problem}; upgrade h2`))
  assert.ok((await succeeds(desk, 'hg doctor || true')).includes(problem))
  assert.match(await succeeds(desk, 'hg mesh key rotate || true'), /offline: h2 \(runs 0\.9\.0\)/)

  await succeeds(pi, 'hg node stop; hg node start --detach')
  await meshComplete([desk, pi], NOTICED_MS)
})
