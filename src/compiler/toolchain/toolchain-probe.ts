import { readFile, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { type Sha256Hex, sha256 } from '../../base/digest.ts'
import { objectDigest } from '../formats/object-formats.ts'
import { isClangTidy } from './compiler-names.ts'
import { inScratchFolder } from './scratch-folder.ts'
import type { ToolchainProcesses } from './toolchain-process.ts'
import { askToIdentify, broken } from './toolchain-question.ts'

/**
 * A small source whose object distinguishes compilers that report the same version. It covers loops, floating point,
 * bit-fields, strings, a switch and inlining. Changing it changes every toolchain ID.
 */
export const PROBE = `
struct packet { unsigned kind : 3; unsigned length : 13; const char *name; double weight; };

static inline int clamp(int value, int low, int high) { return value < low ? low : value > high ? high : value; }

double dot(const double *restrict left, const double *restrict right, unsigned count) {
  double sum = 0;
  for (unsigned index = 0; index < count; index += 1) sum += left[index] * right[index];
  return sum;
}

const char *kind_name(const struct packet *packet) {
  switch (packet->kind) {
    case 0: return "none";
    case 1: return "request";
    case 2: return packet->length > 100 ? "long reply" : "reply";
    case 5: return packet->name;
    default: return "unknown";
  }
}

int total(const struct packet *packets, int count) {
  int sum = 0;
  for (int index = 0; index < count; index += 1)
    sum += clamp((int)packets[index].length * (int)(packets[index].weight / 3.0), -1000, 1000);
  return sum;
}

unsigned long long mix(unsigned long long value) {
  value ^= value >> 33;
  value *= 0xff51afd7ed558ccdULL;
  return value % 1000003ULL;
}
`

/** The arguments that compile the probe, stored as `probe.c` in the working directory. */
export const PROBE_ARGS = ['-x', 'c', '-O2', '-c', 'probe.c', '-o', 'probe.o'] as const

/** Checks that every version of clang-tidy has. With this option it reads no `.clang-tidy`. */
export const TIDY_PROBE_CONFIG = '--config={Checks: "-*,readability-*"}'

/** The arguments with which a toolchain turns `probe.c` into `probe.o`. clang-tidy writes its findings there. */
export function probeArgs(driver: string, options: readonly string[] = []): readonly string[] {
  if (!isClangTidy(driver)) return [...options, ...PROBE_ARGS]
  return [TIDY_PROBE_CONFIG, '--export-fixes=probe.o', 'probe.c', '--', ...options]
}

/** The digest of `probe.o`. The findings of clang-tidy name their directory, which is left out. */
export function probeDigest(driver: string, output: Uint8Array): Sha256Hex {
  if (!isClangTidy(driver)) return objectDigest(output)
  return sha256(
    Buffer.from(output)
      .toString('latin1')
      .replace(/(?:File|FilePath|Directory): .*/g, ''),
  )
}

export interface ProbeComponents {
  readonly processes: ToolchainProcesses
  /** The PATH in which the driver looks up programs that it runs by name. */
  readonly pathFolders: readonly string[]
  readonly temporaryFolder: string
}

/** Compiles the probe and returns the digest of its object. */
export function compileProbe(
  { processes, pathFolders, temporaryFolder }: ProbeComponents,
  driver: string,
  extraArgs: readonly string[] = [],
): Promise<Sha256Hex> {
  return inScratchFolder(temporaryFolder, async (folder) => {
    await writeFile(join(folder, 'probe.c'), PROBE)
    const env = { PATH: pathFolders.join(delimiter), LC_ALL: 'C', TMPDIR: folder }
    const { exitCode, stderr } = await askToIdentify(processes, [driver, ...probeArgs(driver, extraArgs)], {
      cwd: folder,
      env,
    })
    if (exitCode !== 0) throw broken('it cannot compile a test file', stderr)
    return probeDigest(driver, await readFile(join(folder, 'probe.o')))
  })
}
