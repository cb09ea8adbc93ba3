import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The directory in which this package is installed. */
export function findPackage(folder: string = import.meta.dirname): string {
  if (existsSync(join(folder, 'package.json'))) return folder
  const above = dirname(folder)
  return above === folder ? import.meta.dirname : findPackage(above)
}
