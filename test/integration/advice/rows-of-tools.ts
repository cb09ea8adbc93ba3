import { dirname } from 'node:path'
import { SLOW } from '../../lab/slow-tests.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { skip as rustMissing } from '../rust/workspace.ts'
import { JOIN, KEYS, OWN_MESH, type Row, row, TEXT_WORKER } from './row.ts'

const HIT = /had the result/
const twice = (command: string, source: string) =>
  `for _ in 1 2; do ${command}; hg cache flush; done >/dev/null 2>&1; hg why ${source}`

const CRATE = `printf '[package]\\nname = "a"\\nversion = "0.1.0"\\nedition = "2021"\\n' > Cargo.toml; mkdir src
  echo "pub const ROW: &str = \\"$PWD\\";" > src/lib.rs`
const cargo = (variables = '') =>
  `rm -rf target; CARGO_INCREMENTAL=0 ${variables} hgbuild cargo build --offline --quiet`
const crate = (variables = '') => twice(cargo(variables), 'src/lib.rs')
const RUST = { setUp: CRATE, gain: HIT, skip: rustMissing, settles: true }
const WRAPPER = `${CRATE}; unseen compile $(command -v rustc); program wrapper "shift; exec $PWD/compile \\"\\$@\\""`
const NEW_CRATE = `echo >> src/lib.rs; ${cargo()}; hg why src/lib.rs`
const WRITE = 'std::fs::write("written", "x").unwrap();'
const MACRO = `mkdir -p m/src; printf '[dependencies]\\nm = { path = "m" }\\n' >> Cargo.toml; echo 'm::run!();' >> src/lib.rs
  printf '[package]\\nname = "m"\\nversion = "0.1.0"\\nedition = "2021"\\n[lib]\\nproc-macro = true\\n' > m/Cargo.toml
  echo 'use proc_macro::TokenStream as T; #[proc_macro] pub fn run(t: T) -> T { ${WRITE} t }' > m/src/lib.rs`
const REACHED = /1 compile: 1 /

const TIDY = 'hgbuild clang-tidy --quiet a.c'
const database = (count: number) =>
  `echo "[${Array(count).fill('{\\"directory\\": \\"$PWD\\", \\"file\\": \\"a.c\\", \\"command\\": \\"cc -c a.c\\"}')}]" > compile_commands.json`
const CHECKED = { gain: HIT, skip: programsMissing('clang-tidy'), settles: true }

const cuda = (nvcc = `hgbuild ${NVCC}`) => `edit a.cu; ${nvcc} -c a.cu; hg why a.cu`
const CUDA = { gain: /will be a cache hit/, skip: SLOW || cudaMissing() }
const ptx = (architecture: string) => `edit a.cu; hgbuild ${NVCC} -arch=${architecture} -ptx a.cu; hg why a.cu`
const steps = (options = '') =>
  `echo "__global__ void k$RANDOM(float *a) { *a = 1; }" > a.cu; hgbuild ${NVCC} ${options} -arch=sm_86 -c a.cu; hg why 'a.cu: cicc for compute_86'`
const CUDA_STEPS = {
  ...OWN_MESH,
  setUp: `${KEYS}; start pc; ${JOIN} --ship-cuda`,
  gain: /was compiled on pc/,
  skip: CUDA.skip,
}

/** Advice about cargo, clang-tidy and nvcc. Nodes identify these programs at their first call. */
export const TOOL_ROWS: readonly Row[] = [
  row('rustc/incremental', crate('CARGO_INCREMENTAL=1'), crate(), RUST),
  row('miss/environment-changed', crate('RUSTC_BOOTSTRAP=$RANDOM'), crate('RUSTC_BOOTSTRAP=1'), RUST),
  row('rustc/private-variable', crate('TOKEN=hunter2hunter2'), NEW_CRATE, {
    ...RUST,
    setUp: `${CRATE}; echo 'pub const TOKEN: Option<&str> = option_env!("TOKEN");' >> src/lib.rs`,
    gain: /compiled on pc/,
  }),
  row(
    'rustc/unknown-compiler',
    crate('PATH=$PWD/bin:$PATH'),
    crate('PATH=$(rustc --print sysroot)/bin:$PWD/bin:$PATH'),
    {
      ...RUST,
      setUp: `${CRATE}; mkdir bin; unseen bin/rustc $(command -v rustc)`,
    },
  ),
  row('rustc/other-programs', crate('LD_LIBRARY_PATH=$PWD/lib'), crate(), {
    ...RUST,
    setUp: `${CRATE}; mkdir lib; from=$(rustc --print sysroot)/lib
      cp $from/librustc_driver* lib; echo >> $(echo lib/*); ln -s $from/libLLVM* lib`,
    skip: SLOW || rustMissing,
  }),
  row('rustc/unobserved', twice(cargo('PATH=$PWD/bin:$PATH'), 'src/main.rs'), twice(cargo(), 'src/main.rs'), {
    ...RUST,
    setUp: `${CRATE}; echo 'fn main() {}' > src/main.rs; program bin/cc 'exec /usr/bin/cc "$@"'`,
    follow: `hg doctor | grep '^ok  *observer'; grep -i 'linker.*script' $(dirname $(command -v hg))/../docs/rust.md`,
  }),
  row('summary/cargo-variable', cargo('RUSTC_WRAPPER=$PWD/wrapper'), cargo(), {
    ...RUST,
    setUp: WRAPPER,
    gain: REACHED,
  }),
  row('summary/cargo-config', cargo(), cargo(), {
    ...RUST,
    setUp: `${WRAPPER}; mkdir .cargo; printf '[build]\\nrustc-wrapper = "./wrapper"\\n' > .cargo/config.toml`,
    follow: 'rm .cargo/config.toml',
    gain: REACHED,
  }),
  row('rustc/side-effect', crate(), crate(), {
    ...RUST,
    setUp: `${CRATE}; ${MACRO}`,
    follow: `sed -i 's/std::fs::write[^;]*;//' m/src/lib.rs; echo 'fn main() { ${WRITE} }' > build.rs`,
    skip: SLOW || rustMissing,
  }),
  row('rustc/no-toolchain', NEW_CRATE, NEW_CRATE, {
    ...TEXT_WORKER,
    setUp: `${CRATE}; ${TEXT_WORKER.setUp}`,
    gain: /compiled on pc/,
    skip: SLOW || rustMissing,
  }),

  row('clang-tidy/no-tidy-peers', `edit; ${TIDY} --; hg why a.c`, `edit; ${TIDY} --; hg why a.c`, {
    ...TEXT_WORKER,
    gain: /checked on pc/,
    skip: SLOW || CHECKED.skip,
  }),
  row('clang-tidy/no-database-entry', twice(TIDY, 'a.c'), twice(TIDY, 'a.c'), {
    ...CHECKED,
    setUp: database(2),
    follow: database(1),
  }),
  row('clang-tidy/tidy-config', twice(`${TIDY} --`, 'a.c'), twice(`${TIDY} --`, 'a.c'), {
    ...CHECKED,
    setUp: 'echo "Check: bugprone-*" > .clang-tidy',
    follow: `clang-tidy --dump-config a.c -- 2>&1 | grep "unknown key 'Check'"; sed -i s/Check/Checks/ .clang-tidy`,
  }),

  row(
    'nvcc/cuda-steps-unknown',
    twice(`hgbuild ${NVCC} -c a.cu -arch=sm_1`, 'a.cu'),
    `${NVCC} -c a.cu -arch=sm_1 --dryrun`,
    {
      setUp: 'cp a.c a.cu',
      gain: /sm_1/,
      skip: cudaMissing(),
      settles: true,
    },
  ),
  row('nvcc/host-specific', ptx('native'), ptx('sm_86'), CUDA),
  row('nvcc/cuda-debug-info', steps('-G'), steps('-lineinfo'), CUDA_STEPS),
  row(['nvcc/no-toolchain', 'shipping/needs-opt-in'], `${steps()}; hg doctor`, `${steps()}; hg doctor`, {
    ...CUDA_STEPS,
    setUp: `${KEYS}; program hide 'mount -t tmpfs none ${dirname(dirname(NVCC))}; exec "$@"'
      UNDER='unshare -m ./hide' start pc; ${JOIN}`,
    follow: `hg node stop; ${JOIN} --ship-cuda`,
  }),
  row('local/environment', cuda(`LD_PRELOAD=$PWD/other.so hgbuild ${NVCC}`), cuda(), {
    ...CUDA,
    setUp: 'gcc -shared -fPIC a.c -o other.so',
  }),
  row('local/unknown-compiler', cuda('hgbuild $PWD/bin/nvcc'), cuda(), {
    ...CUDA,
    setUp: `mkdir bin; unseen bin/nvcc ${NVCC}`,
  }),
  row('local/other-programs', cuda(`PATH=$PWD/bin:$PATH hgbuild ${NVCC}`), cuda(), {
    ...CUDA,
    setUp: `program bin/as 'exec /usr/bin/as "$@"'`,
  }),
]
