import { chmodSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type LoopbackNode, startLoopbackNode } from '../integration/loopback-node.ts'
import { BIN } from '../integration/unchecked-paths/tested-node.ts'
import { mustRun, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { keepKnownCompilers } from '../lab/known-compilers.ts'
import { flushNodes } from '../lab/nodes.ts'
import { RUNNER_ENVIRONMENT } from '../lab/runner-environment.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { CHAIN_TOOLS_FOLDER, hasChainTools } from '../setup/chain-tools.ts'
import { writeSharedFiles } from './shared-files.ts'

/** PID, mount and network namespaces whose first process reaps nothing, with a client and a worker in them. */
export interface Container {
  /** See shared-files.ts. */
  readonly shared: string
  /** The container's /proc, as the test sees it. */
  readonly proc: string
  readonly client: LoopbackNode
  readonly env: Readonly<Record<string, string>>
  /** The words that run a command inside. */
  enter(directory: string): readonly string[]
  close(): Promise<void>
}

const PROGRAMS = 'gcc g++ clang make go musl-gcc busybox bwrap proot strace gdb valgrind fakeroot bear ccache setpriv'
const RUN_MAX_MS = 6 * 3_600_000
const START_MAX_MS = 10_000

/** Why chains cannot run here; false if they can. */
export function containerMissing(): string | false {
  const toolsMissing = !hasChainTools() && 'needs an older glibc, a 32-bit glibc, Open MPI and sudo'
  return labMissing() || programsMissing(...PROGRAMS.split(' ')) || toolsMissing
}

export async function openContainer(): Promise<Container> {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'hg-chains-')))
  chmodSync(top, 0o755)
  const shared = join(top, 'shared')
  const namespaces = ['--pid', '--net', '--mount-proc', '--fork', '--kill-child']
  const unshare = startCommand(['unshare', ...namespaces, 'sleep', `${RUN_MAX_MS / 1000}`], { timeoutMs: RUN_MAX_MS })
  const close = async () => {
    unshare.kill('SIGKILL') // The kernel ends all other processes of the namespace with its first.
    await unshare.ended
    rmSync(top, { recursive: true, force: true, maxRetries: 5 })
  }
  try {
    const init = await eventually('the container starts', START_MAX_MS, () => sleepingChildOf(unshare.pid))
    const enter = (directory: string) => [
      'nsenter',
      `--target=${init}`,
      '--pid',
      '--net',
      '--mount',
      `--wdns=${directory}`,
    ]
    await writeSharedFiles(shared)
    await mustRun([...enter(top), 'sh', '-ec', mountScript(shared)])
    const HOME = join(shared, 'home')
    const PATH = `/usr/sbin:/usr/bin:/bin:${dirname(process.execPath)}`
    const env = { ...RUNNER_ENVIRONMENT, HG_OVERDUE_MARGIN_MS: '60000', HG_FIXED_LOAD: '0', HG_MDNS: 'off', HOME, PATH }
    const prefix = [...enter(top), 'env', ...Object.entries(env).map((pair) => pair.join('='))]
    const client = await startNodes(HOME, prefix)
    return { shared, proc: `/proc/${init}/root/proc`, client, env: { ...env, LC_ALL: 'C' }, enter, close }
  } catch (error) {
    await close()
    throw error
  }
}

function sleepingChildOf(pid: number): string | false {
  const child = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
  return child !== '' && readFileSync(`/proc/${child}/comm`, 'utf8') === 'sleep\n' && child
}

/** These mounts exist only in the container, so the machine's /etc stays as it is. */
function mountScript(shared: string): string {
  return `ip link set lo up
mount --bind ${CHAIN_TOOLS_FOLDER} shared/tools
mount -t overlay overlay -o lowerdir=shared/etc:/etc:shared/tools/sudo/root/etc /etc
mount -t overlay overlay -o lowerdir=/usr/libexec:shared/tools/sudo/root/usr/libexec /usr/libexec

bind() { mkdir -p "$2"; mount --rbind "$1" "$2"; }
for root in old-glibc musl; do
  mkdir -p $root/bin $root/lib $root/tmp
  cp /bin/busybox $root/bin
  for name in sh echo env chroot; do ln -s busybox $root/bin/$name; done
  bind $root $root
  for directory in /proc /dev '${shared}' '${dirname(BIN)}'; do bind "$directory" "$root$directory"; done
done
bind shared/tools/old-glibc old-glibc/usr
bind shared/tools/old-glibc/x86_64-conda-linux-gnu/sysroot/lib64 old-glibc/lib64
cp -L /lib/ld-musl-x86_64.so.1 musl/lib
bind / musl/host
`
}

/** The client has the default state directory, so that a build finds it as a user's would after `env -i`. */
async function startNodes(home: string, prefix: readonly string[]): Promise<LoopbackNode> {
  const state = join(home, '.local/state')
  mkdirSync(state, { recursive: true })
  const init = { prefix, bin: BIN, meshKey: 'c4'.repeat(32), runMaxMs: RUN_MAX_MS }
  const client = await startLoopbackNode(state, 'hybridgrid', { ...init, flags: ['--slots', '0'] })
  keepKnownCompilers(join(state, 'hybridgrid'))
  const worker = await startLoopbackNode(state, 'worker', { ...init, flags: ['--slots', '4'], others: [client] })
  await flushNodes(client, worker)
  return client
}
