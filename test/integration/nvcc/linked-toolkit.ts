import { chmodSync, constants, copyFileSync, existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { NVCC } from '../../setup/cuda-toolkit.ts'
import type { CudaFolder } from './cuda-folder.ts'

/** Adds a toolkit of links to the real one, with other files in `bin`. Returns its nvcc, which has to be a copy. */
export function addLinkedToolkit(folder: CudaFolder, replaced: Readonly<Record<string, string>>): string {
  const [real, own] = [dirname(dirname(NVCC)), join(folder.path, 'toolkit')]
  mkdirSync(join(own, 'bin'), { recursive: true })
  copyFileSync(NVCC, join(own, 'bin/nvcc'), constants.COPYFILE_FICLONE)
  for (const [name, text] of Object.entries(replaced)) {
    folder.write(`toolkit/bin/${name}`, text)
    chmodSync(join(own, 'bin', name), 0o755)
  }
  for (const name of [...readdirSync(real), ...readdirSync(join(real, 'bin')).map((name) => `bin/${name}`)])
    if (!existsSync(join(own, name))) symlinkSync(join(real, name), join(own, name))
  return join(own, 'bin/nvcc')
}

/** Adds a toolkit whose parts are scattered, and whose gcc is a script that chooses a compiler. Returns its nvcc. */
export function addDebianToolkit(folder: CudaFolder): string {
  const [real, own] = [dirname(dirname(NVCC)), join(folder.path, 'debian/bin')]
  const [target = ''] = readdirSync(join(real, 'targets'))
  const profile = [
    `NVVMIR_LIBRARY_DIR = ${real}/nvvm/libdevice`,
    `CICC_PATH = ${own}`,
    `PATH += ${own}:${real}/bin:`,
    `INCLUDES += "-I${real}/targets/${target}/include"`,
  ]
  const branches = ['g++-0', 'g++'].map((name) => `if ${name} --version >/dev/null 2>&1; then\n\tprog=${name}\n`)
  folder.write('debian/bin/nvcc.profile', `${profile.join('\n')}\n`)
  folder.write('debian/bin/gcc', `#!/bin/sh\nprog=false\n${branches.join('el')}else\nexit 1\nfi\nexec $prog "$@"\n`)
  chmodSync(join(own, 'gcc'), 0o755)
  copyFileSync(NVCC, join(own, 'nvcc'), constants.COPYFILE_FICLONE)
  symlinkSync(join(real, 'nvvm/bin/cicc'), join(own, 'cicc'))
  return join(own, 'nvcc')
}
