import { frontEndDirectory, installFrontEnd } from '../setup/front-ends.ts'
import { CMAKE_LISTS, type FrontEnd, smallProject } from './front-end.ts'

const CONAN = `'${frontEndDirectory('conan')}/bin/python' '${frontEndDirectory('conan')}/bin/conan'`
const VCPKG = frontEndDirectory('vcpkg')

function cmakeProject(name: string, files: Readonly<Record<string, string>>, packages: FrontEnd['packages'] = {}) {
  return {
    ...smallProject(name, { 'CMakeLists.txt': CMAKE_LISTS, ...files }),
    packages: { cmake: 'cmake', ninja: 'ninja-build', ...packages },
  }
}

const CONANFILE = `from conan import ConanFile
from conan.tools.cmake import CMake, cmake_layout
class Demo(ConanFile):
    name, version = "demo", "1.0"
    settings = "os", "arch", "compiler", "build_type"
    exports_sources = "CMakeLists.txt", "*.c"
    generators = "CMakeToolchain"
    def layout(self): cmake_layout(self)
    def build(self): CMake(self).configure(); CMake(self).build()
    def package(self): CMake(self).install()
`

const PORTFILE = `set(VCPKG_POLICY_EMPTY_PACKAGE enabled)
set(VCPKG_BUILD_TYPE release)
vcpkg_configure_cmake(SOURCE_PATH \${CURRENT_PORT_DIR} PREFER_NINJA)
vcpkg_install_cmake()
`

const SPEC = `Name: demo
Version: 1
Release: 1
Summary: Demo
License: MIT
%description
%build
CFLAGS="%{optflags}" cmake -S %{_sourcedir} -B tree --install-prefix /usr
cmake --build tree
%install
DESTDIR=%{buildroot} cmake --install tree
%files
/usr/*
`

const PKGBUILD = `pkgname=demo pkgver=1 pkgrel=1 arch=(any)
build() { cmake -S "$startdir" -B tree --install-prefix /usr && cmake --build tree; }
package() { DESTDIR=$pkgdir cmake --install tree; }
`

/** Package builders and task runners, each around the same CMake project. */
export const PACKAGER_FRONT_ENDS = {
  conan: {
    title: '`conan create`',
    ...cmakeProject('conan', { 'conanfile.py': CONANFILE }),
    install: () => installFrontEnd('conan'),
    before: `${CONAN} profile detect`,
    build: `${CONAN} create --no-remote .`,
    after: 'cp -r ~/.conan2/p/b/*/p/. "$OUT"',
  },
  vcpkg: {
    title: '`vcpkg install`',
    ...cmakeProject(
      'vcpkg',
      { 'vcpkg.json': '{"name":"demo","version":"1"}', 'portfile.cmake': PORTFILE },
      { zip: 'zip' },
    ),
    install: () => installFrontEnd('vcpkg'),
    before: `export PORT=$PWD VCPKG_ROOT=$HOME VCPKG_FORCE_SYSTEM_BINARIES=1 VCPKG_DISABLE_METRICS=1
      cd; mkdir ports; for name in .vcpkg-root scripts triplets; do cp -r '${VCPKG}/share/vcpkg/'$name .; done`,
    build: `'${VCPKG}/bin/vcpkg' install demo --overlay-ports="$PORT" --x-install-root="$OUT"`,
  },
  rpmbuild: {
    title: '`rpmbuild`',
    ...cmakeProject('rpmbuild', { 'demo.spec': SPEC }, { rpmbuild: 'rpm', bsdtar: 'libarchive-tools' }),
    build: 'rpmbuild -bb --define "_sourcedir $PWD" demo.spec',
    after: 'bsdtar -C "$OUT" -xf ~/rpmbuild/RPMS/*/demo-1*.rpm',
  },
  makepkg: {
    title: '`makepkg`',
    ...cmakeProject('makepkg', { PKGBUILD }, { makepkg: 'makepkg', bsdtar: 'libarchive-tools' }),
    refusesRoot: true,
    before: 'export PACMAN=true', // It lists the installed packages with pacman, which Debian's makepkg comes without.
    build: 'makepkg --nodeps',
    after: 'bsdtar -C "$OUT" -xf demo-1*.pkg.tar* usr',
  },
  colcon: {
    title: '`colcon build`',
    ...cmakeProject('colcon', {}, { colcon: 'colcon', '/usr/share/doc/python3-colcon-cmake': 'python3-colcon-cmake' }),
    build: 'colcon build --paths . --install-base "$OUT"',
  },
  just: {
    title: '`just`',
    ...cmakeProject('just', { justfile: 'all:\n  cmake -B tree --install-prefix "$OUT"\n  make -C tree install\n' }),
    install: () => installFrontEnd('just'),
    build: `'${frontEndDirectory('just')}/bin/just'`,
  },
} as const satisfies Record<string, FrontEnd>
