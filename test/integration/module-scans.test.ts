import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { amongNewestCompilers } from '../setup/newest-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../bin')
const inNewest = amongNewestCompilers([])
const skip = inNewest === undefined && 'the newest compilers are not installed; `npm run test:system` installs them'

/** The commands of CMake's rules. Each writes `ddi` and `d`. */
const SCANS = {
  clang: '$(ls /usr/bin/clang-scan-deps-*) -format=p1689 -- /usr/bin/clang++ -std=c++20 -c a.cc -MT ddi -MD -MF d >ddi',
  gcc: 'g++ -std=c++20 -E a.cc -MD -MF d -fmodules-ts -fdeps-file=ddi -fdeps-target=a.o -fdeps-format=p1689r5 -o a.i',
}

/** Scans until the result is cached, and once more after an edit. `scan` fails if a file differs from the plain one. */
const SCRIPT = `
  mkdir /tmp/project && cd /tmp/project
  trap '${BIN}/hg node stop' EXIT
  scan() {
    sh -c "$1"; plain=$(cat ddi d); rm ddi d
    ${BIN}/hgbuild sh -c "$1"
    [ "$(cat ddi d)" = "$plain" ]
  }
  printf '#include "n.h"\\n#if N\\nimport one;\\n#else\\nimport other;\\n#endif\\n' >a.cc
  echo '#define N 1' >n.h
  for try in $(seq 20); do
    scan "$1"
    if ${BIN}/hg jobs --json | grep -q '"cache":"local"'; then echo cached; break; fi
  done
  echo '#define N 0' >n.h
  scan "$1"
  cat ddi
`

test('module scans are cached, and repeated when a header changes', { skip }, async () => {
  const env = { ...machineEnvironment(), HG_HOME: '/tmp/state', HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  for (const scan of Object.values(SCANS)) {
    const result = await runCommand([...(inNewest ?? []), 'sh', '-ec', SCRIPT, 'sh', scan], { env })
    assert.equal(result.exitCode, 0, describeResult(result))
    assert.match(result.stdout, /^cached\n.*"other"/s, describeResult(result))
  }
})
