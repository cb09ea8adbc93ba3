import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isFromPackageManager } from '../../../src/toolchain/package-managers.ts'

const RECEIPTS = [
  '/opt/env/conda-meta',
  '/opt/brew/Cellar/gcc/15/INSTALL_RECEIPT.json',
  '/home/ada/.rustup/toolchains/stable/lib/rustlib/multirust-channel-manifest.toml',
]

test('a compiler is from a package manager only in that manager’s directories', {
  skip: process.platform === 'win32' && 'its paths have no drive',
}, () => {
  const isPackaged = (prefix: string) => isFromPackageManager(`${prefix}/bin/cc`, (path) => RECEIPTS.includes(path))
  const packaged =
    '/usr /usr/lib/llvm-19 /nix/store/a-gcc /opt/rh/gcc-toolset-14/root/usr /opt/env /opt/brew/Cellar/gcc/15'
  const others = '/usr/local /opt/intel/oneapi /home/ada/llvm/build /home/ada/.rustup/toolchains/linked'
  for (const prefix of [...packaged.split(' '), '/home/ada/.rustup/toolchains/stable'])
    assert.ok(isPackaged(prefix), prefix)
  for (const prefix of others.split(' ')) assert.ok(!isPackaged(prefix), prefix)
})
