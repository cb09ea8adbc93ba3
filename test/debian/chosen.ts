import type { Conditions, Trial } from './trial.ts'

const USUAL: Conditions = { suite: 'trixie', compiler: 'gcc', lto: false, jobs: 4, asUser: true, bareWorker: false }

/** Packages chosen for variety and weight. Of the largest, one part is built, with little optimization to save time. */
export const CHOSEN: readonly Trial[] = (
  [
    // Large C projects
    {
      name: 'git',
      bareWorker: true,
      part: {
        needs: ['zlib1g-dev'],
        command: 'make -j$JOBS git CFLAGS=-g NO_CURL=1 NO_OPENSSL=1 NO_EXPAT=1 NO_GETTEXT=1 NO_TCLTK=1',
        products: 'git',
      },
    },
    {
      name: 'openssl',
      suite: 'bookworm',
      part: {
        needs: ['perl'],
        command: './Configure --debug no-shared no-tests no-legacy; make -j$JOBS build_libs',
        products: 'libcrypto.a libssl.a',
      },
    },
    {
      name: 'sqlite3',
      compiler: 'clang',
      asUser: false,
      part: {
        needs: ['tcl-dev'],
        command: './configure --disable-tcl CFLAGS=-O1; make -j$JOBS sqlite3',
        products: 'sqlite3',
      },
    },
    {
      name: 'linux',
      suite: 'bookworm',
      bareWorker: true,
      part: {
        needs: ['bc', 'bison', 'flex', 'libelf-dev'],
        setup: 'mkdir /opt/sdk; ln -s /usr/bin/x86_64-linux-gnu-* /opt/sdk',
        command: [
          'export KBUILD_BUILD_TIMESTAMP=@0 CROSS_COMPILE=/opt/sdk/x86_64-linux-gnu-',
          'make O=out tinyconfig; make O=out -j$JOBS bzImage',
        ].join('; '),
        products: 'out/vmlinux out/arch/x86/boot/bzImage',
      },
    },
    // C++
    {
      name: 'llvm-toolchain-14',
      suite: 'bookworm',
      compiler: 'clang',
      part: {
        needs: ['ninja-build', 'python3'],
        unpack: ['*/llvm', '*/cmake', '*/third-party'],
        command: [
          'cmake -S llvm -B out -G Ninja -DCMAKE_BUILD_TYPE=Debug -DLLVM_TARGETS_TO_BUILD= -DLLVM_INCLUDE_TESTS=OFF',
          'ninja -C out -j$JOBS LLVMDemangle LLVMTableGen',
        ].join('; '),
        products: 'out/lib/*.a',
      },
    },
    { name: 'libquazip', suite: 'bookworm', bareWorker: true }, // Qt, with moc
    { name: 'innoextract', lto: true }, // Boost
    { name: 're2', suite: 'bookworm', compiler: 'clang', bareWorker: true },
    // Firmware, with cross compilers and freestanding code
    {
      name: 'opensbi',
      bareWorker: true,
      asUser: false,
      part: {
        needs: ['gcc-riscv64-linux-gnu', 'python3'],
        command: 'make -j$JOBS CROSS_COMPILE=riscv64-linux-gnu- PLATFORM=generic',
        products: 'build/platform/generic/firmware/*.elf',
      },
    },
    {
      name: 'arduino-core-avr',
      suite: 'bookworm',
      part: {
        needs: ['gcc-avr', 'avr-libc'],
        command: [
          'cd cores/arduino; for mcu in atmega328p atmega168; do mkdir $mcu; for file in *.c *.cpp *.S',
          'do avr-gcc -mmcu=$mcu -DF_CPU=16000000L -DDECIMAL_DIG=9 -std=gnu++11 -Os -g -I. -I../../variants/standard -c $file -o $mcu/$file.o; done',
          'avr-ar rcD $mcu.a $mcu/*.o; done',
        ].join('; '),
        products: 'cores/arduino/*.a',
      },
    },
    {
      name: 'crust-firmware',
      jobs: 1,
      part: {
        needs: ['gcc-or1k-elf', 'bison', 'flex'],
        command: 'export CROSS_COMPILE=or1k-elf-; make pinephone_defconfig; make scp',
        products: 'build/scp/scp.bin',
      },
    },
    // Builds that bring their own SDK or build tool
    {
      name: 'mbedtls',
      suite: 'bookworm',
      part: {
        needs: ['gcc-arm-none-eabi', 'libnewlib-dev', 'python3'],
        setup: [
          'mkdir -p /opt/sdk/bin; mv /usr/bin/arm-none-eabi-g[c+][c+]* /opt/sdk/bin; ln -s /usr/lib /usr/include /opt/sdk',
          "printf 'set(CMAKE_%s %s)\\n' SYSTEM_NAME Generic C_COMPILER /opt/sdk/bin/arm-none-eabi-gcc C_FLAGS_INIT -mcpu=cortex-m4 TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY >arm.cmake",
          'python3 scripts/config.py baremetal',
        ].join('; '),
        command: [
          'cmake -B out --toolchain $PWD/arm.cmake -DCMAKE_BUILD_TYPE=MinSizeRel -DENABLE_TESTING=OFF -DENABLE_PROGRAMS=OFF -DMBEDTLS_FATAL_WARNINGS=OFF',
          'cmake --build out -j$JOBS',
        ].join('; '),
        products: 'out/library/*.a',
      },
    },
    {
      name: 'yaml-cpp',
      suite: 'bookworm',
      compiler: 'clang',
      part: {
        needs: ['emscripten'],
        command: [
          'emcmake cmake -B out -DCMAKE_BUILD_TYPE=Release -DYAML_CPP_BUILD_TESTS=OFF -DYAML_CPP_BUILD_TOOLS=OFF',
          'cmake --build out -j$JOBS',
        ].join('; '),
        products: 'out/*.a',
      },
    },
    {
      name: 'generate-ninja', // gn's example project, with a part of gn's own sources added
      suite: 'bookworm',
      part: {
        needs: ['generate-ninja', 'ninja-build'],
        unpack: ['*'],
        setup: [
          'cp -r src examples/simple_build; cd examples/simple_build',
          `sources=$(printf '"%s",' src/base/strings/*.cc)`,
          `printf 'static_library("base") { sources = [%s] include_dirs = ["src"] cflags = ["-std=c++17"] }' $sources >>BUILD.gn`,
        ].join('; '),
        command: 'cd examples/simple_build; gn gen out; ninja -C out -j$JOBS',
        products: 'examples/simple_build/out/hello examples/simple_build/out/obj/*.a',
      },
    },
    // Extensions of other languages
    { name: 'python-bitarray', bareWorker: true },
    { name: 'libhtml-parser-perl', suite: 'bookworm', jobs: 1, asUser: false },
    // Other build systems and kinds of sources
    { name: 'fuse3', compiler: 'clang' }, // Meson
    { name: 'libinih', lto: true, jobs: 1 }, // Meson
    { name: 'libuv1', suite: 'bookworm', bareWorker: true, asUser: false }, // CMake
    { name: 'libffi', jobs: 1, bareWorker: true }, // libtool, with assembly
    { name: 'zlib', asUser: false }, // its own configure script, and -m32
    { name: 'lua5.4', suite: 'bookworm', lto: true, bareWorker: true }, // the same sources as C and as C++
    { name: 'jq', suite: 'bookworm', compiler: 'clang', jobs: 1 },
  ] satisfies readonly (Partial<Trial> & Pick<Trial, 'name'>)[]
).map((trial) => ({ ...USUAL, ...trial }))
