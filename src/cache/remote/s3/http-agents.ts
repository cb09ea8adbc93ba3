import { readFileSync } from 'node:fs'
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import { homedir } from 'node:os'
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls'
import { ifThere } from '../../../base/files/if-there.ts'
import { STORAGE_DOWNLOADS_MAX, STORAGE_UPLOADS_MAX } from '../../../base/limits/storage-limits.ts'
import { StorageError } from '../bucket.ts'
import { proxySettings } from './proxy-settings.ts'

export interface Agents {
  readonly httpAgent: HttpAgent
  readonly httpsAgent: HttpsAgent
}

/** Node's own certificates, and those of the system, which can take ten seconds to read from a Mac's keychain. */
export type CertificateStores = readonly ('bundled' | 'system')[]

/** Connection pools that use the environment's proxies, and trust its certificates beside those of `stores`. */
export function httpAgents(env: NodeJS.ProcessEnv, stores: CertificateStores): Agents {
  const proxyEnv = proxySettings(env)
  if ([proxyEnv.HTTP_PROXY, proxyEnv.HTTPS_PROXY].some((url) => url !== undefined && !URL.canParse(url)))
    throw new StorageError({ code: 'failed' }, 'InvalidProxy')
  const bundle = certificatesIn(env.AWS_CA_BUNDLE)
  if (env.AWS_CA_BUNDLE && bundle.length === 0) throw new StorageError({ code: 'failed' }, 'InvalidCaBundle')
  // Node and OpenSSL ignore these two if they are unreadable.
  const named = [...bundle, ...certificatesIn(env.NODE_EXTRA_CA_CERTS), ...certificatesIn(env.SSL_CERT_FILE)]
  const options = { keepAlive: true, maxSockets: STORAGE_DOWNLOADS_MAX + STORAGE_UPLOADS_MAX, proxyEnv }
  let secureContext: SecureContext | undefined
  /** Parses the several hundred certificates once, and only if a connection needs them. */
  class TrustingAgent extends HttpsAgent {
    override createConnection(...[request, done]: Parameters<HttpsAgent['createConnection']>) {
      secureContext ??= createSecureContext({
        ca: [...new Set(stores.flatMap((store) => getCACertificates(store))), ...named],
      })
      return super.createConnection(Object.assign({ secureContext }, request), done)
    }
  }
  return { httpAgent: new HttpAgent(options), httpsAgent: new TrustingAgent(options) }
}

/** The text of a PEM file; nothing if it is missing or has another format. */
function certificatesIn(file: string | undefined): readonly string[] {
  const text = file && ifThere(() => readFileSync(file.replace(/^~(?=\/)/, homedir), 'utf8'))
  return text?.includes('CERTIFICATE-----') ? [text] : []
}
