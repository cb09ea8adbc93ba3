import { copyFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CURRENT_LLVM, CURRENT_LLVM_ROOT } from '../setup/current-llvm.ts'
import { mustRun } from './command.ts'

const SOURCES = join(import.meta.dirname, 'pc')
/** Beside Wine's drive C. */
const LINUX_HALF = '../../clang'

/**
 * Installs a stand-in for LLVM's release in Wine's `C:\Program Files\LLVM`. Linux's clang does its work, with MSVC as the
 * default target. It tests hybridgrid's code for Windows, but not how a clang for Windows treats paths. It cannot link.
 */
export async function installWindowsClang(programFiles: string): Promise<void> {
  const [bin, lib, linux] = [
    join(programFiles, 'LLVM/bin'),
    join(programFiles, 'LLVM/lib'),
    join(programFiles, LINUX_HALF),
  ]
  for (const folder of [bin, lib, linux]) mkdirSync(folder, { recursive: true })
  symlinkSync(join(CURRENT_LLVM_ROOT, `lib/clang/${CURRENT_LLVM}`), join(lib, 'clang'))
  copyFileSync(join(CURRENT_LLVM_ROOT, 'bin/clang'), join(linux, 'clang'))
  symlinkSync('clang', join(linux, 'clang++'))
  copyFileSync(join(SOURCES, 'clang.sh'), join(linux, 'clang.sh'))
  await mustRun(['gcc', '-shared', '-fPIC', join(SOURCES, 'drives.c'), '-o', join(linux, 'drives.so')])
  const script = `-DSCRIPT="${join(linux, 'clang.sh')}"`
  await mustRun(['x86_64-w64-mingw32-gcc', '-municode', script, join(SOURCES, 'clang.c'), '-o', join(bin, 'clang.exe')])
  copyFileSync(join(bin, 'clang.exe'), join(bin, 'clang++.exe'))
}

/** Makes every later call of the stand-in hang. The returned function tells whether a peer's compile hangs. */
export function stallWindowsClang(programFiles: string): () => boolean {
  const script = join(programFiles, LINUX_HALF, 'clang.sh')
  writeFileSync(script, '#!/bin/sh\ncase $* in *input.i*) : >"$0.stalled"; esac\nexec /bin/sleep infinity\n')
  return () => existsSync(`${script}.stalled`)
}
