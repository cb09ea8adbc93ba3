import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { run } from '../../scripts/packages/run.ts'
import { installFromCondaForge } from './build-tools.ts'
import { fillFolder } from './fill-folder.ts'

/** Package managers and task runners from conda-forge. The Python packages are pure, and also run with Debian's Python. */
const PACKAGES = {
  python: [
    'python=3.11',
    'pip=26.2.1',
    'uv=0.12.21',
    'setuptools=84.0.0',
    'scikit-build-core=1.1.1',
    'meson-python=0.20.0',
    'pybind11=3.1.0',
  ],
  conan: ['python=3.11', 'conan=2.26.2'],
  node: ['nodejs=22.22.3'],
  just: ['just=1.48.1'],
  pytorch: ['python=3.11', 'pytorch=2.13.0=cpu_generic*'],
  vcpkg: ['vcpkg=2023.04.15'],
} as const

export type CondaFrontEnd = keyof typeof PACKAGES

export function frontEndDirectory(name: CondaFrontEnd): string {
  return join(PACKAGES_CACHE, 'front-ends', name)
}

/** Installs one unless it is there. Returns whether it is there now. */
export function installFrontEnd(name: CondaFrontEnd): boolean {
  const directory = frontEndDirectory(name)
  if (!existsSync(directory)) installFromCondaForge(directory, ['--no-pyc', ...PACKAGES[name]])
  return existsSync(directory)
}

/** Wheels of the build backends, from which isolated builds install them without a network. */
export const WHEELS = join(PACKAGES_CACHE, 'front-ends/wheels')
/** A virtual environment of the system's Python, with pip. */
export const PYTHON = join(PACKAGES_CACHE, 'front-ends/venv/bin/python')
export const UV = join(frontEndDirectory('python'), 'bin/uv')

/** Why pip and uv cannot be tested, for a test's `skip`; false where they can. */
export function pipAndUvMissing(): string | false {
  return !existsSync(PYTHON) && "needs conda-forge's pip and uv, which `npm run test:system` installs with micromamba"
}

export function installPipAndUv(): boolean {
  if (!pipAndUvMissing()) return true
  if (!installFrontEnd('python')) return false
  fillFolder(WHEELS, (fresh) => {
    mkdirSync(fresh)
    run([join(frontEndDirectory('python'), 'bin/python'), '-I', join(import.meta.dirname, 'pack-wheels.py')], fresh)
  })
  fillFolder(join(PYTHON, '../..'), (fresh) => {
    const uv = [UV, '--no-config', '--no-cache', '--offline']
    run([...uv, 'venv', '--python', '/usr/bin/python3', fresh], '/')
    run([...uv, 'pip', 'install', '--python', fresh, '--no-index', '--find-links', WHEELS, 'pip'], '/')
  })
  return !pipAndUvMissing()
}
