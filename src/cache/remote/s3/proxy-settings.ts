import { isIP, isIPv4 } from 'node:net'

export type ProxySettings = Readonly<Record<'HTTP_PROXY' | 'HTTPS_PROXY' | 'NO_PROXY', string | undefined>>

/** Rewrites the proxy variables so that Node reads them as curl does. */
export function proxySettings(env: NodeJS.ProcessEnv): ProxySettings {
  return {
    HTTP_PROXY: withScheme(env.http_proxy ?? env.HTTP_PROXY),
    HTTPS_PROXY: withScheme(env.https_proxy ?? env.HTTPS_PROXY),
    NO_PROXY: (env.no_proxy ?? env.NO_PROXY)
      ?.split(/[\s,]+/)
      .flatMap(exceptions)
      .join(','),
  }
}

function withScheme(url: string | undefined): string | undefined {
  return url === undefined || url.includes('://') ? url : `http://${url}`
}

/** Node has ranges instead of CIDR blocks, and matches subdomains only after a leading dot. */
function exceptions(entry: string): readonly string[] {
  const [, address = '', bits] = /^(.*)\/([12]?\d|3[012])$/.exec(entry) ?? []
  if (isIPv4(address)) {
    const hostBits = (octet: number) => 0xff >> Math.min(8, Math.max(0, Number(bits) - 8 * octet))
    const first = address.split('.').map((value, octet) => Number(value) & ~hostBits(octet))
    return [`${first.join('.')}-${first.map((value, octet) => value | hostBits(octet)).join('.')}`]
  }
  return /^\w[\w.-]*$/.test(entry) && !isIP(entry) ? [entry, `.${entry}`] : [entry]
}
