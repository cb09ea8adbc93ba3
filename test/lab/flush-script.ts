import { encodeFromLauncher } from '../../src/protocols/launcher-codec.ts'

/** A program for Node that flushes a node which the test cannot reach itself, and prints the answer. */
export function flushScript(agentAddress: string): string {
  const request = [...encodeFromLauncher({ type: 'query', name: 'flush', json: '' })]
  return `require('net').connect(${JSON.stringify(agentAddress)}).on('data', (data) => console.log(String(data))).write(Buffer.from([${request}]))`
}
