import { copyTree, debianSource } from '../lan/builds/debian-source.ts'
import { installPipAndUv, PYTHON, UV, WHEELS } from '../setup/front-ends.ts'
import { CMAKE_LISTS, type FrontEnd, smallProject, UNITS } from './front-end.ts'

const COMMON = {
  packages: { '/usr/bin/python3-config': 'python3-dev', cmake: 'cmake', ninja: 'ninja-build' },
  install: installPipAndUv,
}
const OFFLINE = `--no-index --find-links '${WHEELS}'`

/** pip builds in the project, with its build dependencies in a temporary directory. */
export const PIP = {
  ...COMMON,
  build: `'${PYTHON}' -m pip install --disable-pip-version-check ${OFFLINE} --no-deps --no-compile --target "$OUT" .`,
}

/** uv first makes a source archive, so the sources are in a temporary directory too. */
const UV_BUILD = {
  ...COMMON,
  build: `'${UV}' build --offline ${OFFLINE} --python '${PYTHON}'`,
  after: `'${PYTHON}' -m zipfile --extract dist/*.whl "$OUT"`,
}

function pyproject(backend: string, ...requires: readonly string[]): string {
  const system = `[build-system]\nrequires = ${JSON.stringify(requires)}\nbuild-backend = "${backend}"\n`
  return `${system}[project]\nname = "demo"\nversion = "1"\n`
}

/** The include directory of pybind11 has another path in each build. */
export const SETUPTOOLS_FILES = {
  'pyproject.toml': pyproject('setuptools.build_meta', 'setuptools', 'pybind11'),
  'setup.py': `import pybind11
from setuptools import Extension, setup
setup(packages=[], ext_modules=[Extension("demo", ${JSON.stringify(UNITS)}, include_dirs=[pybind11.get_include()])])
`,
}

const SCIKIT_FILES = {
  'pyproject.toml': pyproject('scikit_build_core.build', 'scikit-build-core'),
  'CMakeLists.txt': CMAKE_LISTS,
}

const MESON_FILES = {
  'pyproject.toml': pyproject('mesonpy', 'meson-python'),
  'meson.build': `project('demo', 'c')
python = import('python').find_installation(pure: false)
python.extension_module('demo', '${UNITS.join("', '")}', install: true)
`,
}

const MESON = {
  packages: { ...COMMON.packages, git: 'git', patchelf: 'patchelf' },
  // Without CC, Meson puts ccache in front by itself. It makes source archives with git.
  before: 'export CC=gcc; git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm Start',
}

export const PYTHON_FRONT_ENDS = {
  'pip-setuptools': { title: 'pip, setuptools', ...PIP, ...smallProject('pip', SETUPTOOLS_FILES, ['Python.h']) },
  'pip-scikit': { title: 'pip, scikit-build-core', ...PIP, ...smallProject('pip-scikit', SCIKIT_FILES) },
  'pip-meson': {
    title: 'pip, meson-python',
    ...PIP,
    ...MESON,
    ...smallProject('pip-meson', MESON_FILES, ['Python.h']),
  },
  'uv-setuptools': { title: 'uv, setuptools', ...UV_BUILD, ...smallProject('uv', SETUPTOOLS_FILES, ['Python.h']) },
  'uv-scikit': { title: 'uv, scikit-build-core', ...UV_BUILD, ...smallProject('uv-scikit', SCIKIT_FILES) },
  'uv-meson': {
    title: 'uv, meson-python',
    ...UV_BUILD,
    ...MESON,
    ...smallProject('uv-meson', MESON_FILES, ['Python.h']),
  },
  brotli: {
    title: 'pip, setuptools: Brotli 1.0.9',
    ...PIP,
    write: async (directory) => copyTree(await debianSource('brotli', '1.0.9'), directory),
    sources: /\.cc?$/,
    compiles: 30,
  },
  earcut: {
    title: 'pip, pybind11: mapbox-earcut 1.0.3',
    ...PIP,
    write: async (directory) => copyTree(await debianSource('python-mapbox-earcut', '1.0.3', 'trixie'), directory),
    sources: /\bmain\.cpp$/,
    compiles: 1,
  },
} as const satisfies Record<string, FrontEnd>
