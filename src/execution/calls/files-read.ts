/** What a call has read, by real paths. */
export interface FilesRead {
  /** The digest of each file, or `''` if that is not known. */
  readonly digests: ReadonlyMap<string, string>
  /** The directories below which a private call may have read further files. */
  readonly directories: readonly string[]
}
