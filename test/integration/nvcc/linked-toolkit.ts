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
