import { readFile } from 'node:fs/promises'

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** Undefined if the file is missing, unreadable or not JSON. */
export function readJson(file: string): Promise<unknown> {
  return readFile(file, 'utf8').then(parseJson, () => undefined)
}
