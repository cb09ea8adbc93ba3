import { SLOW } from '../../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { JOIN, MET, OWN_GCC, OWN_MESH, type Row, row } from './row.ts'

const CLANG = '/usr/lib/llvm-19/bin/clang'
const LIBRARIES = '/usr/lib/llvm-19/lib'
/** Makes a build of clang 19 that no other machine has. */
const ownClang = (folder: string) =>
  `mkdir -p ${folder}/bin; cp ${CLANG} ${folder}/bin; echo $RANDOM >> ${folder}/bin/clang; ln -s ${LIBRARIES} ${folder}`
/** The same with a library that sed has edited, as a build from patched sources would have. */
const patchedClang = (folder: string, script: string) =>
  `mkdir -p ${folder}/bin ${folder}/lib; cp ${CLANG} ${folder}/bin; ln -s ${LIBRARIES}/clang ${folder}/lib
  LC_ALL=C sed '${script}' ${LIBRARIES}/libclang-cpp.so.19.1 > ${folder}/lib/libclang-cpp.so.19.1`
/** Replaces Debian's revision in the version line with a build number like Apple's. */
const AS_APPLES = 's/[0-9]~deb12u/clang-99/g'
/** Where a node would find this machine's clangs. It also searches the conda environments. */
const INSTALLED_CLANGS =
  '/usr/lib/llvm-*/bin/clang /usr/local/bin/clang $(sed "s|$|/bin/clang|" ~root/.conda/environments.txt 2>/dev/null)'
/** Starts a node that sees no clang of the system, and has `NAME/bin` in its PATH. */
const startWithout = (name: string, options = '') =>
  `program hide 'for each in ${INSTALLED_CLANGS}; do [ ! -f $each ] || mount --bind /dev/null $each; done; exec "$@"'
  mkdir -p ${name}/bin; UNDER="unshare -m ./hide env PATH=$PWD/${name}/bin:$PATH" start ${name} ${options}`
const PC = startWithout('pc', '--slots 16')
/** A short compile would stay local. */
const LONG_SOURCE = `printf '#define A(x) x x x x x x x x x x\\nint f(int n) { A(A(A(A(n = n * 3 + 1;)))) return n; }\\n' > a.c`
/** The first build starts the test of the peer's compiler. */
const build = (options = '', compiler = 'clang-19') =>
  `${LONG_SOURCE}; edit; hgbuild --compatible make -s a.o CC=${compiler} CFLAGS='${options}'; hg cache flush; hg doctor`
const COMPATIBLE = {
  ...OWN_MESH,
  gain: /1 object from compatible/,
  skip: SLOW || labMissing() || programsMissing('clang-19'),
}

/** Advice about peers that could help with another build of clang. */
export const COMPATIBLE_ROWS: readonly Row[] = [
  row('compatible/install-clang', build(), build(), { ...COMPATIBLE, setUp: `${PC}; ${JOIN}`, follow: ownClang('pc') }),
  row('compatible/same-clang', build('', '$PWD/sdk/bin/gcc'), build('', '$PWD/desk/bin/clang'), {
    ...COMPATIBLE,
    setUp: `${OWN_GCC}; ${PC}; ${startWithout('desk', '--slots 0 --no-ship-toolchains --peer $(address pc)')}; ${MET}`,
    follow: `${ownClang('pc')}; ${ownClang('desk')}; hg node stop; ${JOIN}`,
  }),
  row('compatible/known-clang', build('', '$PWD/apple/bin/clang'), build(), {
    ...COMPATIBLE,
    setUp: `${ownClang('pc')}; ${PC}; ${JOIN}; ${patchedClang('apple', AS_APPLES)}`,
  }),
  row('compatible/other-build', build(), build(), {
    ...COMPATIBLE,
    setUp: `${patchedClang('pc', 's/_Complex/_Missing/g')}; ${PC}; ${JOIN}`,
    follow: `rm -r pc/*; ${ownClang('pc')}`,
  }),
  row('compatible/no-lto', build('-flto'), build().replace('; hg doctor', ''), {
    ...COMPATIBLE,
    setUp: `${patchedClang('pc', 's/flto=/fxxx=/g')}; ${PC}; ${JOIN}`,
  }),
  row('compatible/runnable-target', build('', '$PWD/sdk/bin/clang'), build('', '$PWD/sdk/bin/clang'), {
    ...COMPATIBLE,
    setUp: `${ownClang('pc')}; ${PC}; ${JOIN}; ${ownClang('sdk')}; program sdk/bin/ld 'exit 1'`,
    follow: 'rm sdk/bin/ld; sleep 60', // A failed test is repeated after a minute.
  }),
  row('compatible/doctor-on-peer', build(), build(), {
    ...COMPATIBLE,
    setUp: `${ownClang('pc')}; ${PC}; ${JOIN}; ${MET}; on pc hg peer block desk`,
    follow: 'on pc hg peers | grep blocked; on pc hg peer unblock desk',
  }),
  row('compatible/withdrawn', build(), build(), {
    ...COMPATIBLE,
    setUp: `${ownClang('pc')}; echo "-include $PWD/a.c" > pc/bin/clang.cfg; ${PC}; ${JOIN}`,
    follow: `on pc hg node logs | grep a.c; rm pc/bin/clang.cfg`,
  }),
]
