import { machine } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { hasText } from '../../base/files/has-text.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { disk } from '../../inputs/reads.ts'
import type { AnyToolchain, ToolchainId } from '../../toolchain/toolchain.ts'
import { findInPath, isBinary, pathFolders } from '../../toolchain/toolchain-driver.ts'
import { digestOfFile, stampFile } from '../../toolchain/toolchain-files.ts'
import type { IdentifiedToolchain, ToolchainComponents, ToolchainKind } from '../../toolchain/toolchain-kind.ts'
import type { ToolchainProbe } from '../../toolchain/toolchain-probe.ts'
import { askToIdentify, broken } from '../../toolchain/toolchain-process.ts'

/** The files besides nvcc that take part in a compile, relative to its directory in NVIDIA's layout. */
const PARTS = {
  profile: 'nvcc.profile',
  'cudafe++': 'cudafe++',
  cicc: '../nvvm/bin/cicc',
  ptxas: 'ptxas',
  fatbinary: 'fatbinary',
  libdevice: '../nvvm/libdevice/libdevice.10.bc',
} as const

export type Part = keyof typeof PARTS

const PART_NAMES = Object.keys(PARTS) as readonly Part[]

/** The path of a part among a toolkit's identified files. Without those, its path in NVIDIA's layout. */
export function partOf(driver: string, part: Part, identified: readonly string[] = []): string {
  return identified.find((path) => basename(path) === basename(PARTS[part])) ?? join(dirname(driver), PARTS[part])
}

export function filesOf(driver: string, identified?: readonly string[]): readonly string[] {
  return [driver, ...PART_NAMES.map((part) => partOf(driver, part, identified))]
}

/** The file that nvcc will use for each part, by the variables of a dry run. */
export function partsInUse(
  variables: ReadonlyMap<string, string>,
  cwd: string,
): readonly (readonly [Part, string | undefined])[] {
  const inPath = (name: string) => findInPath(name, pathFolders(variables.get('PATH'), cwd))
  const below = (variable: string, name: string) => inFolder(cwd, `${variables.get(variable)}/${name}`)
  return [
    ['profile', below('_HERE_', 'nvcc.profile')],
    ['libdevice', below('NVVMIR_LIBRARY_DIR', 'libdevice.10.bc')],
    ['cicc', variables.has('CICC_PATH') ? below('CICC_PATH', 'cicc') : inPath('cicc')],
    ...(['cudafe++', 'ptxas', 'fatbinary'] as const).map((part) => [part, inPath(part)] as const),
  ]
}

/** It needs no headers, which a sandbox would lack. */
const PROBE: ToolchainProbe = {
  input: 'probe.ptx',
  source: '.version 7.0\n.target sm_80\n.address_size 64\n.visible .entry probe() { ret; }\n',
  args: ['-cubin', '-arch=sm_80', 'probe.ptx', '-o', 'probe.cubin'],
  output: 'probe.cubin',
  digest: sha256,
}

/** A shipped toolkit has no shell and no host compiler, so nvcc cannot run there. */
const STEP_PROBES: readonly ToolchainProbe[] = [
  {
    program: (driver) => partOf(driver, 'cicc'),
    input: 'probe.ii',
    // It has a warning, and calls a function of libdevice, of which cicc has its own copy.
    source: `extern "C" __attribute__((device)) float __nv_sinf(float);
__attribute__((device)) float probe(float x) { int unused; return __nv_sinf(x); }
`,
    args: ['--device-c', '-arch', 'compute_80', '-m64', 'probe.ii', '-o', 'probe.ptx'],
    output: 'probe.ptx',
    digest: sha256,
  },
  { ...PROBE, program: (driver) => partOf(driver, 'ptxas'), args: ['-arch=sm_80', 'probe.ptx', '-o', 'probe.cubin'] },
]

export const NVCC_TOOLCHAINS: ToolchainKind = {
  // Its programs have about 200 MB, and compiles that do not wait for their digests are not cached.
  patienceMs: 60_000,
  identify,
  probe: PROBE,
  shippingProbes: STEP_PROBES,
  shippingOptIn: 'shipCuda',
  isRelocatable: true,
  // No step that runs on a worker needs these.
  optionalPrograms: () => [PARTS.profile, PARTS['cudafe++'], PARTS.fatbinary, basename(PARTS.libdevice)],
  findOnDemand,
}

function findOnDemand(inPath: readonly string[]): readonly string[] {
  const toolkits = disk.namesIn('/usr/local').filter((name) => /^cuda(?:-|$)/.test(name))
  const folders = [...inPath, ...toolkits.map((name) => `/usr/local/${name}/bin`), '/opt/cuda/bin']
  if (process.platform !== 'linux') return []
  return folders.map((folder) => `${folder}/nvcc`).filter((path) => disk.exists(path))
}

/** Identifies a toolkit by the contents of its programs, wherever it is installed. */
async function identify(
  components: ToolchainComponents,
  driver: string,
): Promise<IdentifiedToolchain<AnyToolchain> | undefined> {
  if (process.platform !== 'linux' || !isBinary(driver) || !(await hasText(driver, 'nvcc.profile'))) return undefined
  const { processes, table, temporaryFolder: cwd } = components
  const paths = await locateFiles(components, driver)
  const files = paths.flatMap((path) => stampFile(path) ?? [])
  if (files.length < paths.length) throw broken(`its toolkit lacks ${paths.find((path) => !disk.exists(path))}`)
  const programs = ['cudafe++', 'cicc', 'ptxas', 'fatbinary'] as const
  const script = programs.find((part) => !isBinary(partOf(driver, part, paths)))
  if (script !== undefined) throw broken(`its ${script} is a script`)
  const { stdout } = await askToIdentify(processes, [driver, '--version'], { cwd, env: {} })
  const [, version] = /^Cuda compilation tools, .* V([\d.]+)$/m.exec(stdout) ?? []
  if (version === undefined) throw broken('it does not report its version', stdout)
  const lines = ['nvcc']
  for (const file of files) lines.push(`${basename(file.path)} ${await digestOfFile(table, file)}`)
  const identity = lines.join('\n')
  const id = sha256(identity) as ToolchainId
  const toolchain = { id, version: `nvcc ${version}`, target: `${machine()}-linux-gnu`, driver }
  return { toolchain, identity, files, absent: [], configFolders: [], fromPath: [] }
}

/** nvcc is asked only if its parts are not in their usual places, because even a dry run needs a host compiler. */
async function locateFiles(components: ToolchainComponents, driver: string): Promise<readonly string[]> {
  if (filesOf(driver).every((path) => disk.exists(path))) return filesOf(driver)
  const { processes, temporaryFolder: cwd } = components
  const env = { PATH: components.pathFolders.join(':'), TMPDIR: cwd }
  const { stderr } = await askToIdentify(processes, [driver, '--dryrun', ...PROBE.args], { cwd, env })
  const variables = stderr.matchAll(/^#\$ (\w+)=(.*)$/gm).map(([, name = '', value = '']) => [name, value] as const)
  const found = partsInUse(new Map(variables), cwd).flatMap(([, path]) => (path && disk.exists(path) ? path : []))
  const inRealFolders = found.map((path) => join(disk.realPath(dirname(path)) ?? '', basename(path)))
  return filesOf(driver, inRealFolders)
}
