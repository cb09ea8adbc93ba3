import { ifThere } from '../base/files/if-there.ts'
/** The working directory, or the root if it has been deleted: the build may not need it. */
export function currentFolder(): string {
  return ifThere(() => process.cwd()) ?? '/'
}
