import type { TracedFile } from './traced-files.ts'

/** What compilers may touch without it being an input, and why. Each pattern is matched against `USE PATH`. */
const HARMLESS: readonly RegExp[] = [
  // The system's own libraries, and the loader's search for them. Those that hold clang's code are in its identity.
  /\/(?!libclang|libLLVM)[^/]+\.so[.\d]*$|^missed .*\.so(?:\.\d[^/]*)?$| \/etc\/ld\.so\.| \/(?:proc|sys|dev)\//,
  // Locales and charsets only change diagnostics, which are replayed only in the format that they were made for.
  /\/locale(?:\/|\.alias$)|\/LC_\w+|\/gconv\//,
  // The time zone: a compile that may use the date has the date in its key, and one that may use the time is not cached.
  /\/zoneinfo\/| \/etc\/localtime$/,
  // clang's defaults for a distribution. They show in the object of the probe, which is in the identity.
  /\/(?:os|lsb|redhat)-release$| \/etc\/debian_version$/,
  // Directories from which a driver builds its search path. It is asked again when a path that it has probed changes, and the
  // headers that it then finds are inputs.
  /^(?:probed|listed) (?!.*[/-](?:specs|as|cc1\w*|objcopy)$).*\/(?:[^/.]+|[^/]*\.\d+|env\.d)$/,
  // The same for the files by which clang recognizes a C library, a gcc, MSVC, CUDA or HIP.
  /^probed .*\/(?:crt(?:0|begin)\.o|_mingw\.h|cl\.exe|libdevice[.\w]*\.bc)$|\/(?:cuda\.h|\.hipVersion)$/,
  // Comes with every gcc for x86. Without it, clang before 19 does not assume that -ffast-math flushes denormals.
  /^probed .*\/crtfastmath\.o$/,
  // Files of `-specs=` and those beside a link that `-no-canonical-prefixes` names: the options that they amount to are in the
  // key, and `ImplicitOptions` watches the files.
  /\.specs$|^probed \/usr\/bin\/[^/]+\.cfg$/,
  // A missing framework, before clang finds the header in a subframework. The header's place in it is an input, and an empty
  // framework of that name hides nothing.
  /^probed .*\.framework$/,
  // gcc removes stale coverage counts; a call for which there are any stays local.
  /^probed .*\.gcda$/,
]

export function isHarmless({ use, path }: TracedFile): boolean {
  return HARMLESS.some((pattern) => pattern.test(`${use} ${path}`))
}
