const START = 'run `hg node start` on every machine; they find each other and elect a coordinator'
const BUILD = 'put `hgbuild` before your build command, as in `hgbuild make`'

/** Commands and options that users of other tools try, and what does the same here. */
export const EQUIVALENTS: ReadonlyMap<string, string> = new Map([
  ['serve', START],
  ['coord', START],
  ['coordinator', START],
  ['worker', START],
  ['workers', '`hg peers` lists the machines'],
  ['start', '`hg node start` starts this machine’s node'],
  ['stop', '`hg node stop` stops this machine’s node'],
  ['restart', '`hg node restart` restarts this machine’s node'],
  ['status', '`hg node status` shows this machine’s node, and `hg peers` the mesh'],
  ['build', BUILD],
  ['make', BUILD],
  ['--coordinator', 'machines find each other; to connect by address, run `hg node start --peer HOST:9000`'],
  ['--grpc-port', 'to choose the port for other machines, run `hg node start --port PORT`'],
])

/** A hint for each such option among `args`. */
export function equivalentOptions(args: readonly string[]): readonly string[] {
  const names = new Set(args.filter((arg) => arg.startsWith('--')).map((arg) => arg.replace(/=.*/s, '')))
  return [...names].flatMap((name) => EQUIVALENTS.get(name) ?? [])
}
