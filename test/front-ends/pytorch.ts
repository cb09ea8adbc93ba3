import { dirname, join } from 'node:path'
import { installCuda, NVCC } from '../setup/cuda-toolkit.ts'
import { frontEndDirectory, installFrontEnd } from '../setup/front-ends.ts'
import { type FrontEnd, smallProject } from './front-end.ts'

/** PyTorch for CPUs is far smaller, and writes the same commands once it is told where the toolkit is. */
const SETUP = `import sys
from setuptools import setup
from torch.utils import cpp_extension
cpp_extension.CUDA_HOME = "${join(NVCC, '../..')}"
# conda's Python adds these options itself, but with the path that it had before it was moved.
paths = {"include_dirs": [f"{sys.prefix}/include"], "extra_compile_args": {"cxx": ["-B", f"{sys.prefix}/compiler_compat"], "nvcc": []}}
extension = cpp_extension.CppExtension("demo", ["host.cpp", "kernel.cu"], **paths)
setup(name="demo", ext_modules=[extension], cmdclass={"build_ext": cpp_extension.BuildExtension})
`
const HEADER = '#include <c10/macros/Macros.h>\n'

export const PYTORCH: FrontEnd = {
  title: "PyTorch's `BuildExtension`, with CUDA",
  packages: { ninja: 'ninja-build' },
  install: () => installCuda() && installFrontEnd('pytorch'),
  compilerDirectory: dirname(NVCC),
  write: smallProject('pytorch', {
    'setup.py': SETUP,
    'host.cpp': `${HEADER}C10_EXPORT int twice(int value) { return 2 * value; }\n`,
    'kernel.cu': `${HEADER}__global__ void add(float *values) { values[threadIdx.x] += 1; }\n`,
  }).write,
  sources: /\b(?:host\.cpp|kernel\.cu(?: \(nvcc\))?)$/,
  compiles: 2,
  // PyTorch puts ccache in front by itself.
  before: 'export TORCH_CUDA_ARCH_LIST=8.0; [ -n "$CCACHE_DIR" ] || export TORCH_NO_COMPILER_WRAPPER=1',
  build: `'${frontEndDirectory('pytorch')}/bin/python' setup.py build_ext --build-lib "$OUT"`,
}
