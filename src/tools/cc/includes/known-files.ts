import { FileCache, type FileCacheComponents } from '../../../cache/inputs/file-cache.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { ScanLarge } from './large-scans.ts'
import { scanDirectives } from './scan-directives.ts'

/** A file cache that knows each file's preprocessor directives. */
export class KnownFiles extends FileCache<DirectiveScan> {
  constructor(components: FileCacheComponents<DirectiveScan> & { readonly scanLarge?: ScanLarge | undefined }) {
    super(components, { scan: scanDirectives, scanLarge: components.scanLarge })
  }
}
