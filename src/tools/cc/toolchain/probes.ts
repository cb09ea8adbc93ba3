import type { Sha256Hex } from '../../../base/data/digest.ts'
import { objectDigest } from '../../../toolchain/formats/object-formats.ts'
import type { ToolchainKind } from '../../../toolchain/toolchain-kind.ts'
import { type ProbeComponents, runProbe, type ToolchainProbe } from '../../../toolchain/toolchain-probe.ts'

/**
 * A small source whose object distinguishes compilers that report the same version. It covers loops, floating point,
 * bit-fields, strings, a switch and inlining. Changing it changes every toolchain ID.
 */
const SOURCE = `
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

/** The probes of a tool that reads C. `argsFor` gives the arguments that turn `probe.c` into `probe.o`. */
export function probesInC(
  argsFor: (options: readonly string[]) => readonly string[],
  digest: ToolchainProbe['digest'],
): Pick<ToolchainKind, 'probe' | 'shippingProbes'> {
  const probe = { input: 'probe.c', source: SOURCE, args: argsFor([]), output: 'probe.o', digest }
  // A warning's quotes show whether the UTF-8 locale came along. Without `-nostdinc`, gcc would look for stdc-predef.h.
  const warning = { source: `${SOURCE}\nstatic int unused;\n`, args: argsFor(['-Wall', '-nostdinc']) }
  return { probe, shippingProbes: [{ ...probe, ...warning }] }
}

const compileArgs = (options: readonly string[]) => [...options, '-x', 'c', '-O2', '-c', 'probe.c', '-o', 'probe.o']

export const CC_PROBES = probesInC(compileArgs, objectDigest)

/** Compiles the probe and returns the digest of its object. */
export async function compileProbe(
  components: ProbeComponents,
  driver: string,
  options: readonly string[] = [],
): Promise<Sha256Hex> {
  return (await runProbe(components, driver, { ...CC_PROBES.probe, args: compileArgs(options) })).digest
}
