import { inFolder } from '../../base/paths/file-name.ts'
import { namesMatching } from '../../inputs/variables.ts'

/** These add arguments to nvcc's programs, past the allowlist, or make those read other files. */
const REFUSED =
  /^(?:(?:CUDAFE|NVVM|PTXAS|OCG|LLVMC|LLVMDIS|NVASM|NVDISASM)_FLAGS|NV_NVVM_VERSION|EDG_\w+|USR_INCLUDE|compiler-bindir)$/

/** What nvcc's programs read, with room for the names of later versions. */
const KEYED = /^(?:NVCC|NVVM|LIBNVVM|CICC|CUDAFE|PTXAS|FATBIN|NOCOLOR$|(?:SYSTEM_)?INCLUDES$|_TARGET_)/

/** nvcc extends these. What counts is which programs they lead to. */
export const SEARCH_VARIABLES: readonly string[] = ['PATH', 'LD_LIBRARY_PATH']

/** The name of a variable with which a call has to run untouched, if any. */
export function refusedNvccVariable(env: ReadonlyMap<string, string>): string | undefined {
  return namesMatching(env, REFUSED).find((name) => env.get(name) !== '')
}

/** A variable that cicc or ptxas may read, if any. A worker gives them none. NVIDIA's images have versions as labels. */
export function variableOfDeviceSteps(env: ReadonlyMap<string, string>): string | undefined {
  return namesMatching(env, /^(?:NVVM|LIBNVVM|CICC|PTXAS)(?!_VERSION$)/)[0]
}

/** The variables that belong in the key, in sorted order. nvcc's profile can refer to any variable. */
export function keyedVariables(env: ReadonlyMap<string, string>, profile: string): readonly string[] {
  const inProfile = new RegExp(`^(?:${[...new Set(profile.match(/\w+/g))].join('|')})$`)
  const names = new Set([...namesMatching(env, KEYED), ...namesMatching(env, inProfile)])
  return [...names].filter((name) => !SEARCH_VARIABLES.includes(name)).sort()
}

/** Where nvcc puts its temporary files. */
export function temporaryFolderOf(cwd: string, env: ReadonlyMap<string, string>): string {
  return inFolder(cwd, env.get('TMPDIR') || '/tmp')
}
