/** Whether a path leads each process to a place of its own. Bazel sets PWD to `/proc/self/cwd`, to keep it out of objects. */
export function isProcessPath(path: string | undefined): boolean {
  return path !== undefined && /^\/+proc\/+(?:thread-)?self\/+cwd\/*$/.test(path)
}
