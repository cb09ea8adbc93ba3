import { FileCache, type FileCacheComponents } from '../../../cache/inputs/file-cache.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { ScanLarge } from './large-scans.ts'
import { scanDirectives } from './scan-directives.ts'

export type KnownFilesComponents = FileCacheComponents<DirectiveScan> & { readonly scanLarge?: ScanLarge | undefined }

/** A file cache that knows each file's preprocessor directives. */
export class KnownFiles extends FileCache<DirectiveScan> {
  constructor(components: KnownFilesComponents) {
    super(components, { scan: scanDirectives, scanLarge: components.scanLarge })
  }
}
