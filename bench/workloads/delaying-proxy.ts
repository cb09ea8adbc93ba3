import { connect, createServer } from 'node:net'

// `delaying-proxy.ts HOST PORT TARGET_PORT DELAY_MS` forwards connections to a port on loopback, and delays every request.

const [, , host, ...numbers] = process.argv
const [port, targetPort = 0, delayMs] = numbers.map(Number)

createServer({ noDelay: true }, (client) => {
  const server = connect({ host: '127.0.0.1', port: targetPort, noDelay: true })
  client.on('data', (chunk) => setTimeout(() => server.write(chunk), delayMs))
  client.on('error', () => client.destroy()).on('close', () => server.destroy())
  server.on('error', () => client.destroy()).pipe(client)
}).listen({ host, port })
