import { SLOW } from '../../lab/slow-tests.ts'
import { namespacesMissing, programsMissing } from '../../lab/support.ts'
import { cached, distributed, JOIN, MET, OWN_MESH, type Row, row, TEXT_WORKER } from './row.ts'

const GCC = 'hgbuild gcc -c a.c'
const CLANG = 'hgbuild clang -c a.c'
/** Elsewhere, the node replaces `native` by itself. */
const BITCODE = `${CLANG} -flto`
const INSTALLED = 'nsenter -m -t $(pid desk) --wd=$PWD hgbuild gcc -c /usr/local/lib/a.c'
const ANOTHER_AS = `program bin/as 'exec /usr/bin/as "$@"'`
const LIBRARY = 'gcc -shared -fPIC a.c -o other.so'
const WITH_SPECS = 'hgbuild $PWD/sdk/bin/gcc -fPIC -c a.c'
const NOT_X64 = process.arch !== 'x64' && 'names a processor of x86-64'

/** Advice under “Why locally”, for gcc and clang. */
export const LOCAL_ROWS: readonly Row[] = [
  // Options
  distributed('cause/native-architecture', `${BITCODE} -march=native`, `${BITCODE} -march=x86-64-v3`, {
    skip: NOT_X64,
  }),
  distributed('cause/native-tuning', `${BITCODE} -mtune=native`, `${BITCODE} -mtune=generic`),
  distributed('cause/native-cpu', `${CLANG} -mcpu=native`, `${CLANG} --target=aarch64-linux-gnu -mcpu=cortex-a76`),
  distributed('cause/external-assembler', `${CLANG} -fno-integrated-as`, CLANG),
  distributed('cause/other-programs', `${GCC} -wrapper env`, GCC),
  distributed(
    'cause/sdk-root',
    `SDKROOT=sdk ${CLANG} --target=arm64-apple-macos14`,
    `${CLANG} --target=arm64-apple-macos14 -isysroot $PWD/sdk`,
    {
      setUp: 'mkdir sdk',
    },
  ),
  distributed('cc/recorded-command-line', `${CLANG} -fembed-bitcode`, CLANG),
  distributed('cause/configuration-file', `${CLANG} --config ./more.cfg`, `${CLANG} -DMORE`, {
    setUp: 'echo -DMORE > more.cfg',
  }),
  distributed('cause/specs-option', `${GCC} -specs=more`, `${GCC} -DMORE`, {
    setUp: `printf '*asm:\\n+ --defsym more=1\\n\\n*cpp:\\n+ -DMORE\\n' > more`,
  }),
  distributed('cause/selected-specs', WITH_SPECS, `${WITH_SPECS} -include b.h`, {
    setUp: `mkdir -p sdk/bin; cp /usr/bin/gcc sdk/bin; parts=$(dirname $(gcc -print-libgcc-file-name)); own=sdk\${parts#/usr}
      mkdir -p $own; ln -s $parts/* $own; touch b.h; printf '*cc1:\\n+ -include b.h\\n\\n' > $own/pic.specs
      gcc -dumpspecs | sed '/^[*]self_spec:/{n;s/$/%{fPIC:%:include(pic.specs)}/}' > $own/specs`,
    follow: `file=$(sdk/bin/gcc -v -fPIC -c a.c 2>&1 | grep -o '/.*pic.specs$'); sed -i 's/-include b.h/-DPIC/' $file`,
    settles: true,
  }),
  distributed('cause/relative-compiler', 'hgbuild bin/gcc -c a.c @more', 'hgbuild $PWD/bin/gcc -c a.c @more', {
    setUp: `program bin/gcc 'exec /usr/bin/gcc "$@"'; echo -O1 > more`,
    settles: true,
  }),
  distributed('cause/cost-report', `${GCC} -ftime-report`, GCC),
  distributed('cause/cost-report', `${CLANG} -mllvm -time-passes`, CLANG),
  distributed('cause/host-option', `${GCC} -gtoggle`, GCC),
  distributed('cause/accelerator', `${GCC} -foffload=disable`, GCC),
  distributed('cause/architecture-option', `${CLANG} -Xarch_host -O1`, `${CLANG} -O1`),
  distributed(
    'cc/several-architectures',
    `${CLANG} --target=x86_64-apple-ios13.1-macabi -darwin-target-variant x86_64-apple-macos10.15`,
    CLANG,
  ),
  distributed('cause/response-quoting', `${CLANG} --rsp-quoting=posix @more`, `${CLANG} @more`, {
    setUp: 'echo -O1 > more',
  }),
  distributed('cause/dependency-options', `${GCC} -MD -MF /dev/stdout`, `${GCC} -MD -MF a.d`),
  distributed('cause/dependency-options', `${CLANG} -MP -MT a.o`, `${CLANG} -MP -MT a.o -MD -MF a.d`),
  distributed('cc/response-file', `${GCC} @more`, undefined, { follow: 'echo -O1 > more' }),
  distributed('local/unknown-option', `${CLANG} -dylib_file 'a;b'`, CLANG),
  distributed('cc/plugin', `${CLANG} -fplugin=./other.so`, CLANG, { setUp: LIBRARY }),
  distributed('cause/vouch', `${GCC} --signed-char`, undefined, {
    ...OWN_MESH,
    setUp: 'start pc; start desk --slots 0 --peer $(address pc)',
    follow: `line=$(hg why a.c | grep -o 'safe-options = .*]')
      for node in pc desk; do echo "$line" >> $NODES/$node/config.toml; done
      on pc hg node restart; hg node stop; start desk --slots 0 --peer $(address pc)`,
  }),

  // Inputs and outputs
  row('cc/stdin-source', 'hgbuild gcc -xc -c /dev/stdin -o a.o < a.c; hg why /dev/stdin', `${GCC}; hg why a.c`, {
    gain: /compiled on pc/,
  }),
  distributed('cc/several-sources', `${GCC} b.c -save-temps`, GCC, { setUp: 'edit b.c' }),
  // A program that has decoded a name in another encoding passes on the replacement character.
  row('local/not-utf8', 'hgbuild gcc -c \uFFFD.c; hg why \uFFFD.c', `${GCC}; hg why a.c`, {
    setUp: 'mv a.c \uFFFD.c',
    follow: 'mv \uFFFD.c a.c',
    gain: /compiled on pc/,
  }),
  distributed('cc/system-folder', `hgbuild sh -c "cd /etc; gcc -c $PWD/a.c -o $PWD/a.o"`, GCC),
  // The first compile is declined, and the second is not offered any more.
  row(
    'cause/installed-source',
    `${INSTALLED} -DRUN=1; hg why a.c | grep 'same version' && ${INSTALLED} -DRUN=2 && hg why a.c`,
    `${INSTALLED} -DRUN=$RANDOM; hg why a.c`,
    {
      ...OWN_MESH,
      setUp: `mkdir package; mv a.c package; chmod -R a+rX package
        program install 'mount --bind package /usr/local/lib; exec "$@"'; start pc; UNDER='unshare -m ./install' ${JOIN}`,
      follow: `UNDER='unshare -m ./install' restart pc`,
      gain: /a\.c was compiled on pc/,
      skip: SLOW || namespacesMissing(),
    },
  ),
  distributed('local/input-too-large', `${GCC} @more`, undefined, {
    setUp: 'seq -f -Wno-%0100g 25000 > more',
    follow: 'echo -w > more',
  }),
  distributed('local/write-failed', `${GCC} -o out/a.o`, undefined, { follow: 'mkdir out' }),
  distributed('local/remote-failed', GCC, GCC, { setUp: 'echo "int a = b;" >> a.c', follow: 'sed -i s/=.b// a.c' }),
  distributed('cc/tells-time', GCC, GCC, {
    setUp: 'echo "char *stamp = __TIMESTAMP__;" >> a.c',
    follow: 'grep TIMESTAMP a.c > stamp.c; sed -i /TIMESTAMP/d a.c',
  }),
  // The worker asks for the header only when it has been edited.
  distributed(
    'local/inputs-changed',
    `edit b.h; pc=$(pid pc); kill -STOP $pc; (sleep 0.7; edit b.h; kill -CONT $pc) & ${GCC} -include b.h; wait`,
    `${GCC} -include b.h`,
    { ...OWN_MESH, setUp: `start pc; ${JOIN}; ${MET}` },
  ),
  distributed('local/preprocess-failed', GCC, GCC, {
    setUp: `printf '#define NAME(x) #x\\n#include NAME(b.h)\\n' >> a.c`,
    follow: 'touch b.h',
  }),
  distributed('local/remote-printed', `script -qec '${GCC} -Wall -fdiagnostics-color=auto' /dev/null`, undefined, {
    setUp: 'echo "static int unused;" >> a.c',
    follow: 'sed -i /unused/d a.c',
  }),
  distributed('cc/text-unfit', `${GCC} -O2`, undefined, {
    ...TEXT_WORKER,
    setUp: `${TEXT_WORKER.setUp}; echo '#pragma GCC optimize "O2"' >> a.c`,
  }),
  row(
    'cc/unknown-language',
    'hgbuild make -s; hg why a.f90',
    'for _ in 1 2 3; do rm a.o; sleep 1.1; hgbuild --cache-commands make -s; done; hg why a.f90',
    {
      setUp: `seq -f 'subroutine a%g; end' 200 > a.f90; printf 'all:\\n\\tgcc -c a.f90\\n' > Makefile`,
      gain: /1 cached.*one of the build’s other commands/s,
      skip: programsMissing('gfortran'),
    },
  ),
  distributed('cause/needs-tree', `${GCC} --coverage`, undefined, TEXT_WORKER),

  // The environment
  distributed('cc/environment', `GCC_COMPARE_DEBUG=0 ${GCC}`, GCC),
  distributed('cause/long-variable', `GCC_COLORS=$(printf '%09000d' 0) ${GCC}`, `GCC_COLORS= ${GCC}`),
  distributed('cause/hidden-directory', `PWD=/proc/self/cwd ${GCC} -g`, `${GCC} -g -ffile-prefix-map=$PWD=.`),
  distributed('cause/dotted-directory', `PWD=$PWD/. ${GCC}`, GCC),
  distributed('cause/preload', `LD_PRELOAD=$PWD/other.so ${GCC}`, GCC, { setUp: LIBRARY }),
  distributed('cause/library-path', `LIBRARY_PATH=$PWD/lib ${GCC}`, `${GCC} -Llib`, {
    setUp: 'mkdir lib; gcc -dumpspecs > lib/specs',
  }),
  distributed(
    'cause/deployment-target',
    `IPHONEOS_DEPLOYMENT_TARGET=15 ${CLANG}`,
    `${CLANG} --target=arm64-apple-ios15`,
  ),
  distributed('cause/xcode-choice', `DEVELOPER_DIR=/Xcode ${CLANG}`, 'hgbuild $(command -v clang) -c a.c'),
  distributed('cc/other-programs', `PATH=$PWD/bin:$PATH ${GCC}`, GCC, { setUp: ANOTHER_AS }),
  distributed('cc/unknown-compiler', 'hgbuild bin/musl-gcc -c a.c', GCC, {
    setUp: `program bin/musl-gcc 'echo other 1.0'`,
  }),
  distributed('local/traced', `strace -fo /dev/null ${GCC}`, `HG_IGNORE_TRACER=on strace -fo /dev/null ${GCC}`, {
    skip: programsMissing('strace'),
  }),
  cached(
    'local/other-files',
    `unshare -m sh -c 'mount --bind inside .; cd $PWD; ${GCC}'`,
    `nsenter -m -t $(grep -o '[0-9]*' pid) sh -c "cd $PWD; ${GCC}"`,
    {
      hasOwnNodes: true,
      setUp: 'start desk; mkdir inside; edit inside/a.c',
      follow: `hg node stop; unshare -m sh -c 'mount --bind inside .; cd $PWD; hg node start --detach'
      hg node status --json | grep -o '"pid":[0-9]*' > pid`,
      skip: namespacesMissing() || (process.getuid?.() !== 0 && 'needs root'),
    },
  ),

  // Privacy
  distributed('local/remote-off', 'hgbuild --no-remote gcc -c a.c', GCC),
  distributed('local/local-only', GCC, GCC, {
    setUp: 'hg local-only on',
    follow: `rm $(hg local-only status 2>&1 | grep -o "$PWD/[^ ]*only")`,
  }),
  distributed('local/private-input', GCC, GCC, {
    setUp: `mkdir other; cd other; edit b.c; hgbuild --no-remote gcc -c b.c -o ../b.o; echo '__asm__(".incbin \\"b.o\\"");' >> ../a.c`,
    follow: 'cd other; hgbuild gcc -c b.c -o ../b.o',
  }),
]
