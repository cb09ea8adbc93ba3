/** The same memory as a `Buffer`, without a copy. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/** Releases a large buffer without waiting for a garbage collection. Only its sole owner may, because it is empty afterwards. */
export function free({ buffer }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer) buffer.transfer(0)
}

/** Like `subarray`, but throws a `RangeError` if the range ends beyond the file. */
export function rangeOf(file: Buffer, offset: number, bytes: number): Buffer {
  if (!(offset + bytes <= file.length)) throw new RangeError('a range ends beyond the file')
  return file.subarray(offset, offset + bytes)
}

/** Runs the parser of a binary format. Undefined if it throws a `RangeError`, as any read beyond a `Buffer` does. */
export function unlessMalformed<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}
