import { SERVICE_NAME, type ServiceProgram, xmlText } from './service-program.ts'

/** A property list for launchd; a daemon runs as `user`. Without a `ProcessType`, launchd throttles the job's CPU and disk use. */
export function launchdPlist({ command, variables }: ServiceProgram, user?: string): string {
  const pairs = Object.entries(variables).map(([name, value]) => `    <key>${xmlText(name)}</key>${string(value)}`)
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key>${string(SERVICE_NAME)}
  <key>ProgramArguments</key>
  <array>
${command.map((word) => `    ${string(word)}`).join('\n')}
  </array>
  <key>EnvironmentVariables</key>
  <dict>
${pairs.join('\n')}
  </dict>
${user === undefined ? '' : `  <key>UserName</key>${string(user)}\n`}  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ProcessType</key><string>Interactive</string>
  <key>ThrottleInterval</key><integer>10</integer>
</dict>
</plist>
`
}

function string(value: string): string {
  return `<string>${xmlText(value)}</string>`
}
