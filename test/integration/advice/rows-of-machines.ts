import { existsSync } from 'node:fs'
import { SLOW } from '../../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { cured, distributed, JOIN, MET, OWN_MESH, type Row, row } from './row.ts'

const DOCTOR = 'hg doctor'
const OLD_VERSION = `package old; sed -i 's/"version": ".*"/"version": "0.1.0"/' old/package.json`
const GCC = 'hgbuild gcc -c a.c'
const IN_MESH = /^ok +peers: 1 other node/m
const IN_CONTAINER = ['/.dockerenv', '/run/.containerenv'].some(existsSync)
const MERCURIAL = `program mercurial/hg 'echo Mercurial'`
const SHIPPED = { ...OWN_MESH, gain: /a\.c was compiled on pc/ }
const WATCHES = '/proc/sys/user/max_inotify_watches'
const available = (mib: number, totalMib = 4096) =>
  `printf 'MemTotal: ${totalMib * 1024} kB\\nMemAvailable: ${mib * 1024} kB\\n' > meminfo`
const whileStopped = (node: string, script: string) =>
  `stopped=$(pid ${node}); kill -STOP $stopped; ${script}; kill -CONT $stopped`

/** Advice about this machine and its mesh, mostly from `hg doctor`. */
export const MACHINE_ROWS: readonly Row[] = [
  // Settings and state
  cured('doctor/start-node', 'node', DOCTOR, DOCTOR, { follow: 'start desk' }),
  cured('doctor/silent-node', 'node', whileStopped('desk', DOCTOR), DOCTOR, {
    setUp: 'start desk',
    follow: 'hg node logs | grep running',
    skip: SLOW,
  }),
  row('local/node-silent', `${whileStopped('desk', GCC)}; hg cache flush; hg why a.c`, `edit; ${GCC}; hg why a.c`, {
    hasOwnNodes: true,
    setUp: 'start desk',
    follow: 'hg node logs | grep running',
    gain: /no other machine is in the mesh/,
    skip: SLOW,
  }),
  cured('doctor/size-unit', 'settings', 'HG_CACHE_SIZE=5 hg doctor', 'HG_CACHE_SIZE=5G hg doctor'),
  cured('doctor/rename-file', 'settings', DOCTOR, DOCTOR, {
    setUp: 'cd $HG_HOME; touch config.toml; echo "slots = 1" > config.toml.txt',
    follow: 'cd $HG_HOME; mv config.toml.txt config.toml',
  }),
  cured('doctor/newer-state', 'settings', DOCTOR, DOCTOR, {
    setUp: `printf '\\xa1\\x66format\\x17' > $HG_HOME/groups.cbor`,
    follow: 'rm $HG_HOME/groups.cbor',
  }),
  cured('doctor/newer-records', 'records', DOCTOR, DOCTOR, {
    setUp: `printf 'SQLite format 3\\0%044d\\0\\0\\0\\x63' 0 > $HG_HOME/outputs.sqlite`,
    follow: 'rm $HG_HOME/outputs.sqlite; start desk',
  }),
  cured('doctor/damaged-records', 'records', DOCTOR, DOCTOR, {
    setUp: `seq 2000 > $HG_HOME/outputs.sqlite; start desk; ${GCC}`,
    follow: 'rm $HG_HOME/outputs.sqlite.spoilt',
  }),
  row(
    ['doctor/repair-records', 'local/records-unavailable'],
    `edit; ${GCC}; hg why a.c; hg doctor`,
    `edit; ${GCC}; hg why a.c; hg doctor`,
    {
      ...SHIPPED,
      setUp: `mkdir $HG_HOME/outputs.sqlite; start pc; ${JOIN}`,
      follow: 'rmdir $HG_HOME/outputs.sqlite',
    },
  ),
  cured('doctor/other-ports', 'ports', 'HG_PORT=$PLAIN_PORT hg doctor', 'HG_PORT=$CLOSED_PORT hg doctor'),
  cured('doctor/free-memory', 'memory', DOCTOR, DOCTOR, {
    setUp: `${available(100)}; program limited 'mount --bind meminfo /proc/meminfo; exec "$@"'
      UNDER='unshare -m ./limited' start desk`,
    follow: available(3000),
    settles: true,
    skip: labMissing(),
  }),
  // The first compile teaches the node that a.c needs more than the 520 MiB that the worker then has.
  distributed('local/no-memory', GCC, GCC, {
    ...OWN_MESH,
    setUp: `${available(1000, 1024)}; program limited 'mount --bind meminfo /proc/meminfo; exec "$@"'
      UNDER='unshare -m ./limited' start pc; ${JOIN}; ${MET}; seq -f '%.0f,' 4000000 > numbers
      echo -e 'int large[] = {\\n#include "numbers"\\n};' > large.h
      until hgbuild -v --no-cache gcc -c a.c 2>&1 | grep remote; do sleep 0.2; done; ${GCC} -include large.h
      ${available(520, 1024)}; until hg peers --json | grep '"freeMemoryBytes":${520 * 1024 ** 2}\\b'; do sleep 0.2; done`,
    follow: available(3000),
    skip: SLOW || labMissing(),
  }),
  // A user namespace has its own copy of that limit, so the machine's stays as it is.
  cured('doctor/raise-watches', 'saved files', `edit; hgbuild make -s a.o 2>/dev/null; ${DOCTOR}`, undefined, {
    setUp: `program limited 'echo 0 > ${WATCHES}; exec "$@"'; echo all: > Makefile
      UNDER='unshare -Ur ./limited' start desk --ahead all`,
    follow: `limit=$(hg doctor | grep -o 'max_user_watches=[0-9]*' | cut -d= -f2)
      nsenter -U -t $(pid desk) --preserve-credentials sh -c "echo $limit > ${WATCHES}; hg node restart"`,
    settles: true,
    skip: labMissing(),
  }),

  // Programs
  cured('doctor/install-compiler', 'compiler', 'PATH=$PWD/bin hg doctor', undefined, {
    setUp: 'mkdir bin; for name in hg node sh dirname readlink uname env; do ln -s $(command -v $name) bin; done',
    follow: 'ln -s /usr/bin/gcc /usr/bin/as bin',
  }),
  cured(
    'doctor/mercurial-first',
    'command',
    'PATH=$PATH:$PWD/mercurial hg doctor',
    'PATH=$PWD/mercurial:$PATH hybridgrid doctor',
    {
      setUp: MERCURIAL,
    },
  ),
  cured(
    'doctor/add-to-path',
    'command',
    'PATH=$PWD/mercurial:/usr/bin:/bin $(command -v hg) doctor',
    'PATH=$PWD/mercurial:/usr/bin:/bin:$(dirname $(command -v hg)) hybridgrid doctor',
    {
      setUp: MERCURIAL,
    },
  ),
  cured('observer/allow-ptrace', 'observer', 'strace -fo /dev/null hg doctor', DOCTOR, {
    skip: programsMissing('strace'),
  }),
  cured(
    'doctor/second-node',
    'directory',
    `unshare -m sh -c 'mount --bind inside .; cd $PWD; hg doctor'`,
    `on second unshare -m sh -c 'mount --bind inside .; cd $PWD; hg node start --detach 2>/dev/null; hg doctor'`,
    {
      setUp: 'mkdir inside; start desk; home second',
      skip: labMissing(),
    },
  ),
  cured('doctor/node-in-terminal', 'directory', 'cd private; hg doctor', undefined, {
    setUp: `mkdir -m 700 private; chown nobody private
      UNDER='setpriv --bounding-set=-dac_override,-dac_read_search --inh-caps=-all' start desk`,
    follow: 'hg node stop; start desk',
    skip: labMissing() || programsMissing('setpriv'),
  }),
  cured(
    'doctor/compiler-retried',
    'compiler',
    `hgbuild $PWD/sdk/bin/gcc -c a.c >/dev/null 2>&1; hg doctor`,
    undefined,
    {
      setUp: 'mkdir -p sdk/bin; cp /usr/bin/gcc sdk/bin; start desk',
      follow: 'ln -s /usr/lib sdk/lib',
      settles: true,
    },
  ),
  cured('observer/reinstall', 'observer', '"a b/bin/hg" doctor', 'ab/bin/hg doctor', {
    setUp: 'package "a b"',
    follow: 'mv "a b" ab',
  }),
  cured(IN_CONTAINER ? 'sandbox/container' : 'sandbox/service', 'sandbox', '$NO_NAMESPACES hg doctor', DOCTOR),

  // Another version, installed at another path
  cured('doctor/restart-node', 'node', DOCTOR, DOCTOR, {
    setUp: `${OLD_VERSION}; old/bin/hg node start --detach`,
    follow: 'hg node restart',
  }),
  cured('doctor/start-again', 'node', DOCTOR, DOCTOR, {
    setUp: `${OLD_VERSION}; setsid -f old/bin/hg node start > terminal 2>&1`,
    follow: 'hg node stop; start desk',
    settles: true,
  }),

  // Mesh keys
  cured('safety/new-key', 'node', DOCTOR, DOCTOR, { setUp: 'start desk; key desk 1', follow: 'hg node restart' }),
  cured('safety/changed-key', 'node', DOCTOR, DOCTOR, {
    setUp: 'key desk 1; start desk; key desk 2',
    follow: 'hg node restart',
    settles: true,
  }),
  distributed('safety/misnamed-key', 'hgbuild make -s a.o', undefined, {
    hasOwnNodes: true,
    settles: true,
    setUp: `key pc 1; start pc; ${JOIN}; cp $NODES/pc/mesh.key $HG_HOME/mesh.key.txt`,
    follow: 'cd $HG_HOME; mv mesh.key.txt mesh.key; hg node restart',
  }),
  row(
    ['safety/block-list', 'local/node-unsafe'],
    `edit; ${GCC}; hg why a.c; hg doctor`,
    `edit; ${GCC}; hg why a.c; hg doctor`,
    {
      ...SHIPPED,
      setUp: `echo damaged > $HG_HOME/distrusted-peers.cbor; start pc; ${JOIN}`,
      follow: 'rm $HG_HOME/distrusted-peers.cbor; hg node restart',
    },
  ),
  distributed('local/other-mesh', 'HG_MESH_KEY=$NODES/pc/mesh.key make -s a.o CC="hgbuild gcc"', undefined, {
    ...OWN_MESH,
    setUp: 'key pc 1; key desk 2; start pc; start desk',
    follow:
      'hg node stop; rm $HG_HOME/mesh.key; start desk --mesh-key $NODES/pc/mesh.key --slots 0 --peer $(address pc)',
  }),

  // Peers
  row(
    ['local/no-peers', 'doctor/name-peer'],
    `edit; ${GCC}; hg why a.c; hg doctor`,
    `edit; ${GCC}; hg why a.c; hg doctor`,
    {
      ...SHIPPED,
      setUp: 'start desk',
      follow: `start pc; hg node stop; ${JOIN}`,
    },
  ),
  row('unreached/not-there', DOCTOR, DOCTOR, {
    ...OWN_MESH,
    setUp: `start pc; port pc > port; on pc hg node stop; start desk --peer 127.0.0.1:$(cat port)`,
    follow: 'start pc --port $(cat port)',
    gain: IN_MESH,
  }),
  row(
    ['unreached/no-answer', 'summary/see-peers'],
    'edit; hgbuild make -s a.o; hg peers',
    'edit; hgbuild make -s a.o; hg peers',
    {
      ...OWN_MESH,
      setUp: `start pc; port pc > port; stopped=$(pid pc); kill -STOP $stopped; echo $stopped > pid
      start desk --slots 0 --peer 127.0.0.1:$(cat port)`,
      follow: 'on pc hg node logs; kill -9 $(cat pid); start pc --port $(cat port)',
      gain: /1 on pc/,
    },
  ),
  distributed('local/peers-silent', whileStopped('pc', `sleep 4; ${GCC}`), GCC, {
    ...OWN_MESH,
    setUp: `start pc; ${JOIN}; ${MET}; ${GCC}`,
    follow: 'hg peers | grep pc',
  }),
  row('unreached/other-key-or-version', DOCTOR, DOCTOR, {
    ...OWN_MESH,
    setUp: `key pc 1; start pc; ${JOIN}`,
    follow: 'hg mesh join --replace $(on pc hg mesh invite) --peer $(address pc)',
    gain: IN_MESH,
  }),
  row('doctor/lost-peer', DOCTOR, DOCTOR, {
    ...OWN_MESH,
    setUp: `start pc; port pc > port; ${JOIN}; ${MET}
      kill -9 $(pid pc)`,
    follow: 'start pc --port $(cat port)',
    gain: IN_MESH,
  }),
  row('local/peers-lost', `edit; ${GCC}; hg why a.c`, 'hg node logs', {
    ...OWN_MESH,
    setUp: `start pc; ${JOIN}; ${MET}; on pc hg peer block desk`,
    gain: /pc/,
  }),
]
