import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isWsl2, mdnsAdvice, peerPortAdvice, portAdvice } from '../../../../src/node/machine/firewall.ts'

test('on macOS and Windows the advice names the Node that is running', () => {
  for (const firewall of ['macos', 'windows'] as const) {
    for (const advice of [portAdvice(firewall, 9000), mdnsAdvice(firewall)]) {
      assert.ok(advice.includes(process.execPath), advice)
    }
  }
})

test('the path stays one argument of the command', () => {
  assert.ok(portAdvice('macos', 9000, "/Users/o'neil/my $tools/node").includes(`'/Users/o'\\''neil/my $tools/node'`))
  assert.ok(portAdvice('windows', 9000, 'C:\\Program Files\\node.exe').includes('="C:\\Program Files\\node.exe"'))
})

test('on Windows, block rules are deleted before the allow rule is added, as administrator', () => {
  assert.match(portAdvice('windows', 9000), /administrator.*delete rule.*add rule.*action=allow/)
})

test("advice for a peer never names this machine's Node", () => {
  assert.match(peerPortAdvice('macos', 9000) ?? '', /System Settings/)
  assert.match(peerPortAdvice('windows', 9000) ?? '', /Windows Security/)
  assert.equal(peerPortAdvice('ufw', 9001), '`sudo ufw allow 9001/tcp`')
  assert.equal(peerPortAdvice('constructor', 9000), undefined)
})

test('under WSL 2 the firewall is that of Hyper-V', () => {
  assert.deepEqual(['6.6.87.2-microsoft-standard-WSL2', '4.4.0-19041-Microsoft', '6.1.0-18-amd64'].map(isWsl2), [
    true,
    false,
    false,
  ])
  assert.match(mdnsAdvice('wsl'), /New-NetFirewallHyperVRule .* -Protocol UDP -LocalPorts 5353/)
})
