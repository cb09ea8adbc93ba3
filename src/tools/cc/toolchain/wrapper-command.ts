import { basename, isAbsolute } from 'node:path'
import { headOf } from '../../../base/file-head.ts'
import { loaderOf, SANITIZER_RUNTIME } from '../../../toolchain/program-loader.ts'
import { findInPath } from '../../../toolchain/toolchain-driver.ts'

/**
 * The command that runs a compiler wrapper, given that its first program can preload `library`. Otherwise undefined.
 * For `#!/usr/bin/env bash` it starts the interpreter itself, since the library does not survive an exec.
 */
export function wrapperCommand(
  wrapper: string,
  pathFolders: readonly string[],
  library: string,
): readonly string[] | undefined {
  const [, interpreter, arg = ''] = SHEBANG.exec(headOf(wrapper, SHEBANG_MAX_BYTES).toString()) ?? []
  if (interpreter === undefined) return canLoad(wrapper, library) ? [wrapper] : undefined
  if (!isAbsolute(interpreter)) return undefined
  if (basename(interpreter) !== 'env') return canLoad(interpreter, library) ? [wrapper] : undefined
  const program = PLAIN_NAME.test(arg) ? findInPath(arg, pathFolders) : undefined
  return program !== undefined && canLoad(program, library) ? [program, wrapper] : undefined
}

const SHEBANG = /^#![ \t]*(\S+)[ \t]*(.*?)[ \t]*\n/
/** Linux reads no more of a script's first line. */
const SHEBANG_MAX_BYTES = 256
/** Not an option or an assignment, which `env` would act on. */
const PLAIN_NAME = /^\w[\w.+-]*$/

/** Whether a program is dynamically linked, for the library's processor, and has no sanitizer. */
function canLoad(program: string, library: string): boolean {
  const head = headOf(program, HEAD_BYTES)
  // The path is empty if it lies beyond the head, where patchelf puts it.
  if (loaderOf(head) === undefined || SANITIZER_RUNTIME.test(head.toString('latin1'))) return false
  const own = headOf(library, MACHINE_AT + 2)
  return [CLASS_AT, BYTE_ORDER_AT, MACHINE_AT, MACHINE_AT + 1].every((at) => head[at] === own[at])
}

/** Offsets in an ELF header. */
const [CLASS_AT, BYTE_ORDER_AT, MACHINE_AT] = [4, 5, 18]
/** Enough to include the names of a program's shared libraries, which linkers put near the start. */
const HEAD_BYTES = 256 * 1024
