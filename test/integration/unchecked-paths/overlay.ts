import { spawnSync } from 'node:child_process'
import { lchownSync, lstatSync, mkdtempSync, readdirSync, realpathSync, rmdirSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isTimeOfKernel } from '../../../src/base/files/file-systems.ts'

export interface OverlayInit {
  /** What the command needs, in case it is not on the root file system. */
  readonly directories: readonly string[]
  /** `on` gives the existing files inode numbers above 2^53. */
  readonly xino: 'on' | 'off'
}

/** The shell stays as process 1, so that orphans are reaped and everything ends with the command. */
const SETUP = `
layers=$0 xino=$1; shift
mount -t tmpfs layers "$layers"
while [ "$1" != -- ]; do
  mkdir -p "$layers/upper$#" "$layers/work$#" "$layers/root$1"
  mount -t overlay layer -o "metacopy=on,xino=$xino,lowerdir=$1,upperdir=$layers/upper$#,workdir=$layers/work$#" "$layers/root$1"
  shift
done
shift
cd "$layers/root"
mount -t proc proc proc; mount --rbind /dev dev; mount --rbind /sys sys
ip link set lo up
mkdir .outside; pivot_root . .outside; umount -l /.outside
HG_IN_OVERLAY=1 "$@"; exit`

/** Runs a command on a private overlay of the whole root, since compilers also look for paths such as `/include`. */
export function runInOverlay(command: readonly string[], { directories, xino }: OverlayInit): number | null {
  const layers = mkdtempSync(join(tmpdir(), 'hg-layers-'))
  const apart = directories.map((path) => realpathSync(path)).filter((path) => statSync(path).dev !== statSync('/').dev)
  const namespaces = ['--mount', '--propagation', 'private', '--net', '--pid', '--kill-child']
  try {
    const args = [...namespaces, 'sh', '-ec', SETUP, layers, xino, '/', ...apart.sort(), '--', ...command]
    return spawnSync('unshare', args, { stdio: ['ignore', 'inherit', 'inherit'] }).status
  } finally {
    rmdirSync(layers)
  }
}

/** Files from an image have round change times. In an overlay, a node distrusts those and writes no record. */
export function renewChangeTimes(directory: string): void {
  for (const path of readdirSync(directory).map((name) => join(directory, name))) {
    if (/^\/(?:proc|sys|dev)(?:\/|$)/.test(path)) continue
    for (
      let stat = lstatSync(path, { throwIfNoEntry: false });
      stat && !isTimeOfKernel(stat.ctimeMs);
      stat = lstatSync(path)
    )
      lchownSync(path, stat.uid, stat.gid)
  }
}
