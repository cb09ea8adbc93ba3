import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { mustRun } from '../../lab/command.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { BIN, SLOW } from './command-project.ts'

const skip = labMissing() || programsMissing('make')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-commands-')))
after(() => rmSync(root, { recursive: true, force: true }))

/** A node has to see the same mounts as its builds, so one script does it all. `build` prints the number of hits. */
const SCRIPT = `
rule() { printf 'all:\\n\\t%s; %s\\n' "$SLOW" "$1" > Makefile; }
build() { hgbuild --cache-commands make -s 2>&1 | sed -n 's/.*command (\\([0-9]\\) cached.*/\\1/p' | tr '\\n' ' '; }
twice() { eval "$1"; build; sleep 1.1; eval "$1"; build; eval "$1"; }

mkdir dev disk mounted device undone
mount -t tmpfs none dev
for name in null zero urandom tty; do touch dev/$name; mount --bind /dev/$name dev/$name; done
mount --rbind dev /dev
mount -t tmpfs -o size=256k none disk
hg node start --detach > /dev/null 2>&1
trap 'hg node stop > /dev/null 2>&1' EXIT

cd disk; rule 'seq 1000 > out; true'; cat /dev/zero > filler 2> /dev/null || :
twice 'rm -f out'; rm filler; build; echo "full disk: $(wc -l < out)"

cd ../mounted; touch ../outside out; mount --bind ../outside out; rule 'echo x > out'
twice ': > out'; build; echo "mounted: $(cat ../outside)"

cd ../device; rule 'ls /dev/gpu > out 2> /dev/null || :'
twice 'rm -f out'; build; touch /dev/gpu; rm out; build; echo "device: $(cat out)"

cd ../undone; rule 'rm gone; sed -i s/a/aa/ edited; echo x >> log; cat /dev/null > .t; mv .t z 2> /dev/null || :; rm -f .t'
twice 'touch gone z; echo a > edited; echo a > log'; touch ../other; mount --bind ../other z
build > /dev/null; echo "undone:" $(ls -A; cat edited log)
`

test('a full disk is not cached, devices count, and a hit that fails is undone', { skip }, async () => {
  const machine = machineEnvironment()
  const node = { HG_HOME: join(root, 'state'), HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off' }
  const env = { ...machine, ...node, PATH: `${BIN}:${machine['PATH']}`, SLOW, LC_ALL: 'C' }
  const said = await mustRun(['unshare', '--mount', 'sh', '-ec', SCRIPT], { cwd: root, env, timeoutMs: 180_000 })
  assert.deepEqual(said.trim().split('\n'), [
    '0 0 0 full disk: 1000',
    '0 0 1 mounted: x',
    '0 0 1 0 device: /dev/gpu',
    '0 0 undone: Makefile edited log z aa a x',
  ])
})
