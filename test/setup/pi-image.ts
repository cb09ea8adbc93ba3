import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, globSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { CURRENT_LLVM } from './current-llvm.ts'
import { fillFolder } from './fill-folder.ts'
import { run, unpackPackages } from './unpacked-packages.ts'

/**
 * Debian 13 for arm64, on which Raspberry Pi OS is based: the kernel `vmlinuz` with the Pi 5's 16 KiB pages, the root file
 * system `disk`, and the files of an `initramfs` without its /init. Raise the number when the contents change.
 */
export const PI_IMAGE = join(PACKAGES_CACHE, 'pi-image-2')

const SYSTEM = ['linux-image-arm64-16k', 'base-files', 'busybox-static', 'coreutils', 'dash', 'dpkg', 'libc-bin']
const COMPILERS = ['gcc', 'g++', `clang-${CURRENT_LLVM}`]
const MODULES = ['virtio_mmio', 'virtio_blk', 'virtio_net', 'crc32c_generic', 'ext4', 'overlay']

/** Makes the image unless it exists. Returns whether it is there now; otherwise it says why on stderr. */
export function installPiImage(): boolean {
  if (existsSync(PI_IMAGE)) return true
  fillFolder(PI_IMAGE, (fresh) => {
    const root = join(fresh, 'root')
    unpackPackages(fresh, { suite: 'trixie', architecture: 'arm64', packages: [...SYSTEM, ...COMPILERS] })
    const [kernel = 'no kernel'] = globSync(join(root, 'boot/vmlinuz-*'))
    renameSync(kernel, join(fresh, 'vmlinuz'))
    cpSync(join(root, 'usr/bin/busybox'), join(fresh, 'initramfs/busybox'))
    copyModules(join(root, 'usr/lib/modules'), join(fresh, 'initramfs/modules'))
    rmSync(join(root, 'usr/lib/modules'), { recursive: true })
    symlinkSync('gcc', join(root, 'usr/bin/cc'))
    writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\npi:x:1000:1000::/home/pi:/bin/sh\n')
    writeFileSync(join(root, 'etc/group'), 'root:x:0:\npi:x:1000:\n')
    run(fresh, ['mkfs.ext4', '-q', '-d', 'root', 'disk', '16G']) // The file is sparse.
    rmSync(root, { recursive: true })
  })
  return existsSync(PI_IMAGE)
}

/** Decompresses the modules with their dependencies, and numbers them in the order of loading. */
function copyModules(from: string, to: string): void {
  const files = new Map(globSync(join(from, '**/*.ko.xz')).map((file) => [basename(file, '.ko.xz'), file]))
  let count = 0
  const copy = (name: string): void => {
    const file = files.get(name)
    if (file === undefined) return // It is built in, or has been copied.
    files.delete(name)
    const bytes = execFileSync('xz', ['-dc', file], { maxBuffer: 2 ** 26 })
    for (const needed of /\0depends=([^\0]*)/.exec(bytes.toString('latin1'))?.[1]?.split(',') ?? []) copy(needed)
    writeFileSync(join(to, `${String(count++).padStart(2, '0')}-${name}.ko`), bytes)
  }
  mkdirSync(to)
  for (const name of MODULES) copy(name)
}
