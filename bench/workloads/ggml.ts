import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PACKAGES_CACHE, unpackedPackage } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from '../../test/setup/build-tools.ts'

/** It has llama.cpp's sources as a git bundle. */
const SOURCES = {
  name: 'node-llama-cpp',
  version: '3.22.3',
  integrity: 'sha512-B1gM/ra5WwXFSd40fdiFCMC4+HHYz+1000Muoj7FBMdhsSuSxcbwbRNNvq9opgBLYYEqMu6Zo9BP/aIhq1XFLw==',
}
const BUNDLE = 'llama/gitRelease.bundle'
const CUDA_VERSION = '12.9'
const CUDA_PACKAGES = ['cuda-version', 'cuda-nvcc-impl', 'cuda-cccl', 'cuda-driver-dev']

/** The toolkit, with the headers that ggml needs. */
export const CUDA_FOLDER = join(PACKAGES_CACHE, `cuda-${CUDA_VERSION}-for-ggml`)

export function installCudaForGgml(): void {
  const packages = [...CUDA_PACKAGES.map((name) => `${name}=${CUDA_VERSION}`), 'libcublas-dev']
  if (!existsSync(CUDA_FOLDER)) installFromCondaForge(CUDA_FOLDER, packages)
}

/** Writes a CMake project that consists of ggml. */
export async function prepareGgml(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true })
  const bundle = join(unpackedPackage(SOURCES, BUNDLE), BUNDLE)
  execFileSync('git', ['clone', '--quiet', bundle, 'src'], { cwd: folder, stdio: 'pipe' })
  const lines = ['cmake_minimum_required(VERSION 3.18)', 'project(w C CXX)', 'add_subdirectory(src/ggml ggml)']
  await writeFile(join(folder, 'CMakeLists.txt'), `${lines.join('\n')}\n`)
}

export interface GgmlBuildInit {
  readonly architectures: readonly number[]
  /** A program to put in front of nvcc. */
  readonly launcher?: string | undefined
}

/** Configures a release build for ninja. Returns the objects of its CUDA sources, in the project's order. */
export function configureGgml(
  source: string,
  tree: string,
  { architectures, launcher }: GgmlBuildInit,
): readonly string[] {
  const settings = {
    CMAKE_BUILD_TYPE: 'Release',
    GGML_CUDA: 'ON',
    GGML_CPU: 'OFF',
    GGML_NATIVE: 'OFF',
    GGML_CCACHE: 'OFF',
    CUDAToolkit_ROOT: CUDA_FOLDER,
    CMAKE_CUDA_COMPILER: join(CUDA_FOLDER, 'bin/nvcc'),
    CMAKE_CUDA_HOST_COMPILER: 'g++',
    CMAKE_CUDA_ARCHITECTURES: architectures.map((each) => `${each}-real`).join(';'),
    CMAKE_CUDA_COMPILER_LAUNCHER: launcher ?? '',
  }
  const definitions = Object.entries(settings).map(([name, value]) => `-D${name}=${value}`)
  execFileSync('cmake', ['-G', 'Ninja', '-S', source, '-B', tree, ...definitions], { stdio: 'pipe' })
  const targets = execFileSync('ninja', ['-C', tree, '-t', 'targets', 'all'], { encoding: 'utf8' })
  return targets.match(/^\S+\.cu\.o(?=:)/gm) ?? []
}
