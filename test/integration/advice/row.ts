import { MEMBER_KEY } from '../../lab/mesh-member.ts'
import { SLOW } from '../../lab/slow-tests.ts'

/** A situation in which the program gives advice, and how a user follows it. The scripts run in a new directory. */
export interface Row {
  /** The names in catalogue.ts of the advice that `before` must print, and `after` must not. */
  readonly advice: readonly string[]
  /** Whether the row starts nodes of its own, among them `desk`, instead of sharing `desk` and its worker `pc`. */
  readonly hasOwnNodes?: boolean
  readonly setUp?: string
  readonly before: string
  readonly follow?: string
  /** The same as `before`, unless following the advice changes the command. */
  readonly after?: string
  /** What `after` must print. */
  readonly gain: RegExp
  /** Whether nodes need a moment to notice the situation, so that `before` and `after` are repeated until they have. */
  readonly settles?: boolean
  readonly skip?: string | false
}

type Details = Partial<Omit<Row, 'advice' | 'before' | 'after'>>
type Names = string | readonly string[]

/** The shell functions of the rows. `a.c` and `a.cc` exist, and differ from those of every other row. */
export const FUNCTIONS = `
on() { _home=$NODES/$1; shift; HG_HOME=$_home "$@"; }
home() { mkdir -p -m 700 $NODES/$1; [ -e $NODES/$1/toolchains.json ] || cp $COMPILERS $NODES/$1; echo ${MEMBER_KEY} > $NODES/$1/auto-mesh.key; : > $NODES/$1/auto-mesh.key.shared; }
start() { _name=$1; shift; home $_name; on $_name $UNDER hg node start --detach --name $_name "$@"; }
port() { on $1 hg node status --json | grep -o '"port":[0-9]*' | cut -d: -f2; }
pid() { on $1 hg node status --json | grep -o '"pid":[0-9]*' | cut -d: -f2; }
restart() { _port=$(port $1); on $1 hg node stop; start "$@" --port $_port; }
address() { echo 127.0.0.1:$(port $1); }
key() { home $1; printf '%064d\\n' $2 > $NODES/$1/mesh.key; chmod 600 $NODES/$1/mesh.key; }
program() { mkdir -p $(dirname $1); printf '#!/bin/sh\\n%s\\n' "$2" > $1; chmod +x $1; }
unseen() { # Makes a program that starts another one where hgbuild cannot see it, as on macOS.
  echo 'int main(int n, char **v) { unsetenv("LD_PRELOAD"); *v = PROGRAM; return execv(*v, v); }' |
    gcc -std=c89 -w -static -DPROGRAM="\\"$2\\"" -o $1 -xc -
}
package() { # Copies the installed package.
  _from=$(dirname $(command -v hg))/..; mkdir "$1"; cp -a $_from/{bin,dist,package.json} "$1"; ln -s $_from/node_modules "$1"
}
steps() { # Prints a C++ source whose compile evaluates this many loops.
  echo 'constexpr long f(long s) { for (int i = 0; i < 100000; i++) s ^= i; return s; }'
  seq -f "static_assert(f(1$RANDOM%g) >= 0);" $1
}
slow() { # Writes sources that each take g++ the given milliseconds of CPU time, however fast this machine is.
  _ms=$({ TIMEFORMAT=%3U; time steps 5 | g++ -xc++ -fsyntax-only -; } 2>&1 | tr -cd 0-9)
  _count=$((5 * $1 / 10#$_ms + 1)); shift
  for _file; do steps $_count > $_file; done
}
edit() { echo "int v$(od -An -N4 -tx4 /dev/urandom | tr -d ' ');" >> \${1:-a.c}; }
`

/** For rows with several nodes of their own, which take seconds to start and meet. */
export const OWN_MESH = { hasOwnNodes: true, settles: true, skip: SLOW } as const

/** Gives `desk` and `pc` the same mesh key. */
export const KEYS = 'key pc 1; key desk 1'

/** Makes a compiler that no other machine has, because its bytes differ. */
export const OWN_GCC = 'mkdir -p sdk/bin; cp /usr/bin/gcc sdk/bin; echo $RANDOM >> sdk/bin/gcc; ln -s /usr/lib sdk/lib'

/** Starts the node whose builds go to `pc`. */
export const JOIN = 'start desk --slots 0 --peer $(address pc)'

/** Waits until `desk` and `pc` have met. */
export const MET = 'until hg peers | grep -q pc; do sleep 0.2; done'

/** Starts `desk`, and a worker `pc` whose sandbox program is then moved away from `copy/dist`. */
export const BROKEN_WORKER = `package copy; UNDER="env PATH=$PWD/copy/bin:$PATH" start pc; ${JOIN}; ${MET}
  hgbuild gcc -c a.c; mv copy/dist/sandbox .; kill -9 $(pgrep -P $(pid pc))`

/** For advice to use a worker with the full sandbox. */
export const TEXT_WORKER = {
  ...OWN_MESH,
  setUp: `UNDER=$NO_NAMESPACES start pc; ${JOIN}`,
  follow: 'restart pc',
} as const

/** `before` compiles `a.c` locally, and `after` on the worker. Each compiles a new version, which no cache has. */
export function distributed(advice: Names, before: string, after = before, details: Details = {}): Row {
  const explained = (command: string) => `edit; ${command}; hg why a.c`
  return row(advice, explained(before), explained(after), { gain: /^\S*a\.c was compiled on pc/m, ...details })
}

/** The second run of `before` misses the cache, and that of `after` hits it. `$RUN` counts the runs. */
export function cached(advice: Names, before: string, after = before, details: Details = {}): Row {
  const twice = (runs: string, command: string) =>
    `for RUN in ${runs}; do ${command}; hg cache flush; done >/dev/null 2>&1; hg why a.c`
  return row(advice, twice('1 2', before), twice('3 4', after), { gain: /had the result/, ...details })
}

/** `hg doctor` has a complaint in one check, and then none. */
export function cured(advice: Names, check: string, before = 'hg doctor', after = before, details: Details = {}): Row {
  const gain = new RegExp(`^(?!.*\\n(?:warn|bad ) ${check}:)ok +Node\\.js`, 's')
  return row(advice, before, after, { hasOwnNodes: true, gain, ...details })
}

export function row(advice: Names, before: string, after: string, details: Details & Pick<Row, 'gain'>): Row {
  return { advice: [advice].flat(), before, after, ...details }
}
