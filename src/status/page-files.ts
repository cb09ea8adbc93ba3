import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { FastifyPluginAsync } from 'fastify'
import { PUBLIC } from './http-access.ts'

/** The files of the web page, all in one directory. */
const FILES = [
  ['/', 'index.html', 'text/html; charset=utf-8'],
  ['/page.js', 'page.js', 'text/javascript; charset=utf-8'],
  ['/page.css', 'page.css', 'text/css; charset=utf-8'],
] as const

/** The page may load only this node's resources. The chart library needs inline styles. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'"

/** Serves the built web page. */
export function pageFiles(folder: string): FastifyPluginAsync {
  return async (app) => {
    for (const [path, file, type] of FILES) {
      app.get(path, PUBLIC, async (_request, reply) =>
        reply
          .type(type)
          .header('content-security-policy', POLICY)
          .send(await readFile(join(folder, file))),
      )
    }
  }
}
