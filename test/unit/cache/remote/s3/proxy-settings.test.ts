import assert from 'node:assert/strict'
import { test } from 'node:test'
import { proxySettings } from '../../../../../src/cache/remote/s3/proxy-settings.ts'

test('a domain in NO_PROXY includes its subdomains', () => {
  assert.equal(
    proxySettings({ no_proxy: 'corp.test, .lan 10.0.0.1,*' }).NO_PROXY,
    'corp.test,.corp.test,.lan,10.0.0.1,*',
  )
})

test('a CIDR block of any size becomes the range of its addresses', () => {
  const numberOf = (address: string) => address.split('.').reduce((sum, octet) => 256 * sum + Number(octet), 0)
  for (let bits = 0; bits <= 32; bits++) {
    const size = 2 ** (32 - bits)
    const first = size * Math.floor(numberOf('172.21.90.165') / size)
    const range = proxySettings({ NO_PROXY: `172.21.90.165/${bits}` }).NO_PROXY
    assert.deepEqual(range?.split('-').map(numberOf), [first, first + size - 1])
  }
})
