import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { isJobList } from '../../src/status/job-listing.ts'
import { filesBelow, plantedIn } from '../integration/privacy/planted-text.ts'
import { RUST_PATH, skip as rustMissing } from '../integration/rust/workspace.ts'
import { buildReleased, releasedMissing } from '../integration/versions/released-program.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { meshComplete } from '../lab/mesh.ts'
import { newMachines, succeeds } from '../lab/new-machines.ts'
import { askNode, flushNodes, nodesReady } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const skip = labMissing() || rustMissing || releasedMissing() || programsMissing('python3', 'curl', 'g++', 'make')
const NOTICED_MS = 60_000

/** Writes every frame that the host sends or receives to the file `traffic`. */
const CAPTURE = `
import socket
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
link.bind(('eth0', 0))
with open('traffic', 'wb', 0) as out:
    while True: out.write(link.recv(1 << 16))`

/** The same for everybody, so that a stranger's result would be a hit. */
const COMMON = 'int common(void) { return 1; }\n'

const PROJECT = {
  Makefile: 'all: common.o SECRET_file_.o plan.o\n',
  'common.c': COMMON,
  'SECRET_file_.c': 'char text[] = "SECRET_source_";\n',
  'plan.h': '#define PLAN "SECRET_header_"\n',
  'plan.cc': '#include "plan.h"\nconst char *plan = PLAN;\n',
  'Cargo.toml': '[package]\nname = "plan"\nversion = "0.1.0"\nedition = "2021"\n[lib]\npath = "lib.rs"\n',
  'lib.rs': 'pub static PLAN: &str = "SECRET_crate_";\n',
}

test('with default settings, a stranger and a node of the last release learn nothing and supply nothing', {
  skip,
}, async (t) => {
  const released = await buildReleased()
  t.after(() => rmSync(released, { recursive: true, force: true }))
  const lab = newMachines(t, 4)
  const [user, colleague, strangers] = [lab.host(1), lab.host(2), [lab.host(3), lab.host(4)]]
  const binOf = (host: Host) => (host === lab.host(4) ? `PATH=${released}/bin:$PATH;` : '')
  user.spawn(['python3', '-c', CAPTURE])
  await eventually('the capture runs', NOTICED_MS, () => existsSync(join(user.folder, 'traffic')))
  writeFileSync(join(lab.shared, 'common.c'), COMMON)
  const common = `cd ${lab.shared}; hgbuild make -sB common.o`
  for (const host of strangers) {
    await succeeds(host, `${binOf(host)} hg node start --detach --peer ${user.address}:9000; hg toolchains; ${common}`)
  }

  const cwd = join(user.folder, 'SECRET_directory_')
  mkdirSync(cwd)
  for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(cwd, name), text)
  const work = async (round: number) => {
    await succeeds(user, `hgbuild true; hg toolchains; ${common}`)
    const watch = user.spawn(['hg', 'watch'], { cwd })
    const printed = await succeeds(
      user,
      `cd ${cwd}; export PATH=${RUST_PATH}:$PATH
      hgbuild make -sB CPPFLAGS=-DSECRET_command_=${round}
      echo '// ${round}' >>lib.rs; CARGO_INCREMENTAL=0 hgbuild cargo build -q --offline
      echo 'char saved[] = "SECRET_saved_";' >SECRET_file_.c; sleep 2
      curl -s localhost:8080/ localhost:8080/workers >/dev/null; curl -s localhost:8080/builds`,
    )
    assert.match(printed, /SECRET_command_/, 'the user’s own page shows the build')
    await flushNodes(user.home)
    watch.kill('SIGINT')
  }
  await work(1)
  await succeeds(colleague, `hg mesh join ${await succeeds(user, 'hg mesh invite 2>/dev/null')}`)
  await meshComplete([user, colleague], NOTICED_MS)
  await nodesReady(user.home, colleague.home)
  await work(2)
  assert.ok(filesBelow(colleague.home).flatMap(plantedIn).includes('SECRET_header_'), 'a member does get the text')

  const traffic = readFileSync(join(user.folder, 'traffic'))
  assert.ok(traffic.includes('name=h4'), 'the capture has the strangers’ packets')
  assert.deepEqual(plantedIn(traffic), [])
  for (const host of strangers) {
    const paths = ['workers', 'builds', 'jobs', 'status'].map((path) => `localhost:8080/${path}`).join(' ')
    const seen = await succeeds(
      host,
      `curl -s ${paths}; curl -s ${user.address}:8080/builds || true; ${binOf(host)} hg peers`,
    )
    assert.deepEqual([Buffer.from(seen), ...filesBelow(host.folder)].flatMap(plantedIn), [], host.name)
  }
  assert.doesNotMatch(JSON.stringify(await askNode(user.home, 'jobs', isJobList)), /"h[34]"/)
  assert.match(await succeeds(user, 'hg peers'), /^h3 .* not joined.*\nh4 +0\.9\.0 .* not joined[\s\S]*upgrade h4/m)
})
