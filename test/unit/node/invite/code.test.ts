import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseInviterAddress } from '../../../../src/cli/nodes/join-with-code.ts'
import { formatCode, newCode, parseCode, preSharedKey } from '../../../../src/node/invite/code.ts'
import { SimRandom } from '../../../sim/random.ts'

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'

test('a code is read back in any case, with any dashes, and with look-alike letters', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const code = newCode(new SimRandom(seed))
    const text = formatCode(code)
    assert.match(text, /^\w{4}-\w{4}-\w{4}-\w{4}$/)
    const misread = text.replaceAll('0', 'O').replaceAll('1', 'l').replaceAll('V', 'u')
    for (const typed of [text, text.toLowerCase(), text.replaceAll('-', ''), text.replaceAll('-', ' – '), misread]) {
      assert.deepEqual(parseCode(typed), code, `seed ${seed}: ${typed}`)
    }
  }
})

test('every wrong, missing or extra character is noticed as a typo', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const text = [...formatCode(newCode(new SimRandom(seed))).replaceAll('-', '')]
    for (const [at, right] of text.entries()) {
      for (const wrong of [...ALPHABET.replace(right, ''), '', '?', right + right]) {
        assert.equal(parseCode(text.with(at, wrong).join('')), undefined, `seed ${seed}: '${wrong}' at ${at}`)
      }
    }
  }
})

test('the pre-shared key is the one of the specification', async () => {
  assert.equal(
    (await preSharedKey({ id: 'AB', secret: '0123456789CDE' })).toString('hex'),
    '4f2ecd35b74239ca2cbc427459779fc2fb1914a96f0286e68bba4affa9f587e2',
  )
})

test('an inviter is named by its host, with or without a port', () => {
  assert.deepEqual(['pi', 'pi.local:9001', 'fe80::1%eth0', '[::1]:7'].map(parseInviterAddress), [
    { host: 'pi', port: 9000 },
    { host: 'pi.local', port: 9001 },
    { host: 'fe80::1%eth0', port: 9000 },
    { host: '::1', port: 7 },
  ])
  for (const typed of ['', 'pi:', 'pi:0', 'pi:65536', 'a b', '[pi]:1', '/ip4/127.0.0.1/tcp/1']) {
    assert.throws(() => parseInviterAddress(typed), /--peer cannot be/, typed)
  }
})
