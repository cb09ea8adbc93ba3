/** Whether an absolute path has a `.` or `..` component. Mirrored in agent-socket.c. */
export function hasDotParts(path: string): boolean {
  return /\/\.\.?(\/|$)/.test(path)
}
