import { availableParallelism } from 'node:os'
import { SLOW } from '../../lab/slow-tests.ts'
import { programsMissing } from '../../lab/support.ts'
import { cached, type Row, row, TEXT_WORKER } from './row.ts'

const GCC = 'hgbuild gcc -c a.c'
const UNLISTED = `${GCC} --signed-char`
const COMPUTED = `printf '#define NAME(x) #x\\n#define FILE(x) NAME(x.h)\\n#include FILE(b)\\n' >> a.c; touch b.h`
const line = (text: string, file = 'a.c') => `echo '${text}' >> ${file}`
const COLOURED = 'hgbuild --no-remote gcc -c a.c -fdiagnostics-color=auto'
/** As a package manager builds. */
const inTemporary = (option: string) =>
  `for _ in 1 2; do d=$(mktemp -d -p $PWD); cp a.c $d/t.c; (cd $d; hgbuild gcc ${option} -c t.c); hg cache flush; rm -r $d; done; hg why t.c`
const HIT = /had the result/
/** Picks a time zone in which the day ends between an odd run and the next. */
const aroundMidnight = (command: string) =>
  `[ $((RUN % 2)) = 0 ] && sleep 6 || export TZ=XXX$(date -u -d '+5 seconds' +%T); ${command}`
const SMALL_CACHE = {
  hasOwnNodes: true,
  setUp: 'start desk --cache-size 1M',
  follow: 'restart desk --cache-size 100M',
  skip: SLOW,
}
const inFolders = (folders: string) =>
  `for d in ${folders}; do (mkdir -p $d; cp a.c $d; cd $d; mkdir -p .git; hgbuild gcc -c a.c; hg cache flush); done; hg why two/a.c`
const assembled = (folders: string) =>
  `for d in ${folders}; do (cd $d; hgbuild gcc -g -S a.c; hg cache flush); done; hg why two/a.c`

/** Advice under “Why not from the cache”, for gcc and clang. */
export const MISS_ROWS: readonly Row[] = [
  cached(
    'miss/compiler-changed',
    'ln -sf $(command -v $([ $RUN = 1 ] && echo gcc || echo clang)) cc; hgbuild $PWD/cc -c a.c',
    undefined,
  ),
  cached('miss/same-options', `${GCC} -DRUN=$RUN`, `${GCC} -DRUN=0`, {}),
  cached('cc-miss/environment-changed', `CPATH=/$RUN ${GCC}`, `CPATH=/0 ${GCC}`),
  cached('miss/header-changed', `echo "int b = $RUN;" > b.h; ${GCC}`, `echo "int b;" > b.h; ${GCC}`, {
    setUp: line('#include "b.h"'),
  }),
  cached('miss/paths-changed', `mkdir -p d$RUN; ln -sfn d$RUN link; ${GCC} -Ilink`, `${GCC} -Ilink`, {
    setUp: line('#include <stddef.h>'),
  }),
  cached('cc-miss/date-changed', aroundMidnight(GCC), aroundMidnight(`SOURCE_DATE_EPOCH=1 ${GCC}`), {
    setUp: line('char *date = __DATE__;'),
    skip: SLOW,
  }),
  cached(
    'miss/expired',
    `for n in 1 2 3 4; do echo "char b[400000] = {$RUN, $n};" > b.c; hgbuild gcc -c b.c; hg cache flush; done; sleep 3; ${GCC}`,
    undefined,
    SMALL_CACHE,
  ),
  cached('uncached/no-room', `sleep 3; ${GCC}`, undefined, {
    ...SMALL_CACHE,
    setUp: `${SMALL_CACHE.setUp}; ${line('char large[2 << 20] = {1};')}`,
  }),

  cached('uncached/cache-off', 'hgbuild --no-cache gcc -c a.c', GCC),
  cached('uncached/tells-time', GCC, `SOURCE_DATE_EPOCH=1 ${GCC}`, { setUp: line('char *time = __TIME__;') }),
  cached('uncached/unreadable-input', GCC, GCC, {
    // As a generator writes if its input is a device.
    setUp: `${COMPUTED}; printf '#line 1 "/dev/null"\\nint generated;\\n' >> a.c`,
    follow: 'touch a.y; sed -i s,/dev/null,a.y, a.c',
  }),
  cached('uncached/input-too-large', GCC, GCC, {
    setUp: `${COMPUTED}; printf 'extern int %s;\\n' $(head -c 1M /dev/zero | tr '\\0' v) > long.h
      yes '#include "long.h"' | head -n 300 >> a.c`,
    follow: `tail -n 299 a.c > rest.c; sed -i '6,$d' a.c`,
    skip: SLOW,
  }),
  cached('uncached/reports-times', `${GCC} -fplugin=./report.so`, GCC, {
    setUp: `echo 'int plugin_is_GPL_compatible; int plugin_init() { return write(2, "total time: 1\\n", 14) < 0; }' |
      gcc -std=c89 -w -shared -fPIC -o report.so -xc -`,
  }),
  cached('uncached/tells-timestamp', 'hgbuild gcc -x c-header a.c', undefined, {
    setUp: line('char *stamp = __TIMESTAMP__;'),
    follow: 'grep TIMESTAMP a.c > stamp.c; sed -i /TIMESTAMP/d a.c',
  }),
  // A file that has just been written has the present time as its timestamp. One of these has it, whenever the compile runs.
  cached('uncached/tells-timestamp', GCC, GCC, {
    setUp: `now=$(date +%s); for at in $(seq 200); do
        echo "char *stamp$at = __TIMESTAMP__;" > $at.h; touch -d @$((now - 3600 + at - 1)) $at.h; echo "#include \\"$at.h\\""
      done >> a.c`,
    follow: 'grep include a.c > stamp.c; sed -i /include/d a.c',
  }),
  // Another compile for a.o waits for its header meanwhile.
  cached(
    'uncached/outputs-unclear',
    'hgbuild gcc -c b.c -o a.o & hgbuild --no-remote gcc -c a.c 3> b.h; wait',
    'hgbuild --no-remote gcc -c a.c',
    { setUp: `mkfifo b.h; ${line('#include "b.h"', 'b.c')}`, skip: availableParallelism() < 2 && 'needs two cores' },
  ),
  cached('uncached/inexact', 'hgbuild clang -g -c a.c', undefined, TEXT_WORKER),
  cached('uncached/assembler-input', GCC, GCC, {
    setUp: `echo > data; ${line('__asm__(".macro add name\\n.incbin \\"\\\\name\\"\\n.endm\\nadd data");')}`,
    follow: `sed -i /macro/d a.c; ${line('__asm__(".incbin \\"data\\"");')}`,
  }),
  cached('uncached/unicode-space', 'hgbuild clang -w -c a.c', undefined, {
    setUp: `printf 'int\\302\\240spaced;\\n' >> a.c`,
    follow: `sed -i 's/int.*spaced/int spaced/' a.c`,
  }),
  cached('uncached/option-pragma', GCC, `${GCC} -O2`, {
    setUp: `${line('#pragma GCC optimize "O2"')}; ${COMPUTED}`,
    follow: 'sed -i /pragma/d a.c',
  }),
  cached('uncached/precompiled-header', `${GCC} -include p.h`, undefined, {
    setUp: `${COMPUTED}; edit p.h; gcc p.h`,
    follow: 'rm p.h.gch',
  }),
  cached('uncached/prints-much', 'hgbuild --no-remote gcc -c a.c -Wall', 'hgbuild --no-remote gcc -c a.c', {
    setUp: 'seq -f "static int unused_%0200g;" 12000 >> a.c',
  }),
  cached(
    'uncached/also-links',
    'hgbuild --no-remote gcc a.c -lm',
    `hgbuild --no-remote gcc -c a.c; hgbuild gcc a.o -lm`,
    {
      setUp: line('int main(void) { return 0; }'),
    },
  ),
  cached('uncached/terminal', `script -qec '${COLOURED}' /dev/null`, `script -qec '${COLOURED} 2>&1 | cat' /dev/null`),
  cached('uncached/side-effect', `${GCC} -fdump-tree-original=$PWD/../dump`, GCC),
  cached('uncached/tracing-refused', `HG_IGNORE_TRACER=on strace -fo /dev/null ${UNLISTED}`, UNLISTED, {
    follow: `strace -fo /dev/null hg doctor | grep 'warn observer: it cannot trace'`,
    skip: programsMissing('strace'),
  }),

  // Sharing between directories. team/advice.test.ts has more.
  row('sharing/shared-debug-info', inTemporary('-g'), `export HG_DEBUG_INFO=shared; ${inTemporary('-g')}`, {
    gain: HIT,
  }),
  row(
    'sharing/fixed-directories',
    inTemporary('-flto'),
    `for _ in 1 2; do ${GCC} -flto; hg cache flush; done; hg why a.c`,
    { gain: HIT },
  ),
  row('miss/other-directory', inFolders('one two'), inFolders('two two'), {
    setUp: 'echo "char *data = \\"$PWD/one/data\\";" >> a.c',
    gain: HIT,
  }),
  row('sharing/same-paths', assembled('one two'), assembled('two'), {
    setUp: 'for d in one two; do mkdir -p $d/.git; cp a.c $d; done',
    gain: HIT,
  }),
]
