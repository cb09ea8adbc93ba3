import { SLOW } from '../../lab/slow-tests.ts'
import { programsMissing } from '../../lab/support.ts'
import {
  BROKEN_WORKER,
  cured,
  distributed,
  JOIN,
  KEYS,
  MET,
  OWN_GCC,
  OWN_MESH,
  type Row,
  row,
  TEXT_WORKER,
} from './row.ts'

const GCC = 'hgbuild gcc -c a.c'
const shipped = 'edit; hgbuild $PWD/sdk/bin/gcc -c a.c; hg why a.c; hg doctor'
const shippedClang = (folder: string) => shipped.replace('sdk/bin/gcc', () => `${folder}/bin/clang`)
const SHIPPED = { ...OWN_MESH, gain: /a\.c was compiled on pc/ }
const LINK = 'edit; gcc -flto -fPIC -c a.c; hgbuild gcc -flto -shared a.o; hg why "a (LTO partition 0)"'
const FAULTY_PC = `UNDER='env NODE_OPTIONS=--import=${import.meta.resolve('../rust/faulty-disk.ts')}' start pc`
const DAMAGED_BY_WORKER = `echo 'char word[] = "RIGHT-WORD";' >> a.c`

/** Advice about workers that lack a compiler, decline a compile, or have a fault. */
export const WORKER_ROWS: readonly Row[] = [
  // Compilers that peers lack
  row(['shipping/not-offered', 'local/no-toolchain'], shipped, shipped, {
    ...SHIPPED,
    setUp: `${OWN_GCC}; ${KEYS}; start pc; ${JOIN} --no-ship-toolchains`,
    follow: `hg node stop; ${JOIN}`,
  }),
  row('shipping/does-not-fetch', shipped, shipped, {
    ...SHIPPED,
    setUp: `${OWN_GCC}; ${KEYS}; start pc --toolchain-size 0; ${JOIN}`,
    follow: `on pc hg node stop; hg node stop; start pc; ${JOIN}`,
  }),
  row('shipping/no-sandbox', shipped, shipped, {
    ...SHIPPED,
    setUp: `${OWN_GCC}; ${KEYS}; ${TEXT_WORKER.setUp}`,
    follow: `on pc $NO_NAMESPACES hg doctor | grep -A1 'warn sandbox' | grep hint; restart pc`,
  }),
  row('shipping/pending', shipped, shipped, {
    ...SHIPPED,
    setUp: `${OWN_GCC}; ${KEYS}; start pc --toolchain-size 1M; ${JOIN}`,
    follow: `until on pc hg toolchains | grep toolchain-size; do sleep 0.2; done; restart pc`,
  }),
  row('shipping/fetching', `hg peers | grep '[0-9]%' && hg doctor`, shipped, {
    ...SHIPPED,
    setUp: `${OWN_GCC}; head -c 400M /dev/urandom >> sdk/bin/gcc; ${KEYS}; start pc; ${JOIN}; ${MET}; ${shipped}`,
  }),
  // A worker's library path cannot name a directory with a dollar sign.
  row('shipping/unshippable', shippedClang("'a$b'"), shippedClang('sdk'), {
    ...SHIPPED,
    setUp: `from=/usr/lib/llvm-19; mkdir -p sdk/{bin,lib}; cp $from/bin/clang sdk/bin
      echo $RANDOM >> sdk/bin/clang; cp $from/lib/libclang-cpp.so.* sdk/lib; mv sdk 'a$b'; ${KEYS}; start pc; ${JOIN}`,
    follow: `hg toolchains | grep 'cannot have'; mv 'a$b' sdk`,
    skip: SLOW || programsMissing('clang-19'),
  }),

  // Compiles that peers decline
  row('cc/no-lto-peers', LINK, LINK, { ...TEXT_WORKER, gain: /was compiled on pc/ }),
  distributed('local/peers-unable', `${GCC} -g -ffile-prefix-map=$PWD=.`, undefined, TEXT_WORKER),
  // Without a sandbox, the bytecode would name the worker's directory.
  distributed('local/declined-before', `${GCC} -flto`, undefined, TEXT_WORKER),

  // Faults
  distributed('local/overdue', `pc=$(pid pc); (sleep 0.3; kill -STOP $pc) & ${GCC}; wait; kill -CONT $pc`, GCC, {
    ...OWN_MESH,
    setUp: `start pc; ${JOIN} --overdue-margin-ms 200; ${MET}; ${GCC}
      printf '#define A(x) x x x x x x x x x x\\nint sum = 0 A(A(A(A(A(A(+1))))));\\n' >> a.c`,
    follow: `hg peers | grep pc; hg node stop; ${JOIN}`,
  }),
  row('uncached/failed-on-peer', `edit; ${GCC}; hg why a.c`, 'hg doctor', {
    ...OWN_MESH,
    setUp: `UNDER='prlimit --stack=2000000' start pc; ${JOIN}
      echo "int deep = $(printf '(%.0s' $(seq 9000))1$(printf ')%.0s' $(seq 9000));" >> a.c`,
    gain: /Segmentation fault/,
  }),
  cured('doctor/restart-worker', 'sandbox', `edit; ${GCC}; on pc hg doctor`, undefined, {
    ...OWN_MESH,
    setUp: BROKEN_WORKER,
    follow: `mv sandbox copy/dist; on pc hg node restart`,
  }),
  row(
    ['doctor/rebuild-objects', 'doctor/unblock-peer'],
    'hg doctor',
    `hg doctor; edit; hgbuild make -s a.o; strings a.o`,
    {
      ...OWN_MESH,
      setUp: `${FAULTY_PC}; ${JOIN} --no-sampling; ${MET}; ${DAMAGED_BY_WORKER}; hgbuild make -s a.o; cp a.c b.c
        hgbuild --verify make -s b.o || true`,
      follow: `hg jobs --from pc | grep a.o; rm a.o; hgbuild make -s a.o; grep RIGHT-WORD a.o
        restart pc; hg peer unblock pc`,
      gain: /1 on pc.*RIGHT-WORD/s,
    },
  ),
  row('doctor/block-peer', 'hg doctor', `edit; hgbuild make -s a.o; strings a.o; hg doctor`, {
    ...OWN_MESH,
    setUp: `${KEYS}; key laptop 1; ${FAULTY_PC}; ${JOIN} --no-sampling; ${MET}; ${DAMAGED_BY_WORKER}; ${GCC}
      start laptop --slots 0 --peer $(address pc) --peer $(address desk)
      until on laptop hg peers | grep -q quarantined; do edit; on laptop hgbuild --verify make -s a.o || true; done`,
    follow: 'hg peer block pc',
    gain: /RIGHT-WORD/,
  }),
]
