import { mustRun } from '../lab/command.ts'
import { debianSource } from '../lan/builds/debian-source.ts'
import { frontEndDirectory, installFrontEnd } from '../setup/front-ends.ts'
import { installRust, RUST_BIN } from '../setup/rust-toolchain.ts'
import { type FrontEnd, smallProject, UNITS } from './front-end.ts'

const NODE = frontEndDirectory('node')

/** The package managers of languages other than Python. */
export const LANGUAGE_FRONT_ENDS = {
  r: {
    title: '`R CMD INSTALL`: commonmark 1.9',
    packages: { R: 'r-base-core' },
    // R unpacks an archive into a temporary directory, as it does for `install.packages`.
    async write(directory) {
      const source = await debianSource('r-cran-commonmark', '1.9', 'trixie')
      await mustRun(['tar', '-czf', `${directory}/package.tar.gz`, '-C', source, '--transform=s/^\\./package/', '.'])
    },
    sources: /\.c$/,
    compiles: 37,
    build: 'R CMD INSTALL --library="$OUT" package.tar.gz',
  },
  cgo: {
    title: '`go build`, cgo',
    packages: { go: 'golang-go' },
    ...smallProject('cgo', {
      'go.mod': 'module demo\ngo 1.19\n',
      'main.go': 'package main\n\n// int unit0(void);\nimport "C"\n\nfunc main() { C.unit0() }\n',
    }),
    build: 'go build -o "$OUT/demo"',
  },
  'node-gyp': {
    title: '`npm install`, node-gyp',
    install: () => installFrontEnd('node'),
    ...smallProject(
      'node-gyp',
      {
        'package.json': JSON.stringify({ name: 'demo', version: '1.0.0' }),
        'binding.gyp': JSON.stringify({ targets: [{ target_name: 'demo', sources: UNITS }] }),
      },
      ['stdio.h', 'node_api.h'],
    ),
    before: `export PATH='${NODE}/bin':$PATH npm_config_nodedir='${NODE}'`,
    build: 'npm install --offline --no-audit --no-update-notifier',
    after: 'cp build/Release/demo.node "$OUT"',
  },
  cargo: {
    title: '`cargo install`, the cc crate',
    packages: { '/usr/share/doc/librust-cc-dev': 'librust-cc-dev' },
    install: installRust,
    ...smallProject('cargo', {
      'Cargo.toml': '[package]\nname = "demo"\nversion = "1.0.0"\nedition = "2021"\n[build-dependencies]\ncc = "1"\n',
      '.cargo/config.toml':
        '[source.crates-io]\nreplace-with = "debian"\n[source.debian]\ndirectory = "/usr/share/cargo/registry"\n',
      'build.rs': `fn main() { cc::Build::new().files(${JSON.stringify(UNITS)}).compile("units") }\n`,
      'src/main.rs': 'extern "C" { fn unit0() -> i32; }\nfn main() { unsafe { unit0() }; }\n',
    }),
    before: `PATH='${RUST_BIN}':$PATH`,
    build: 'cargo install --offline --path . --root "$OUT"',
  },
} as const satisfies Record<string, FrontEnd>
