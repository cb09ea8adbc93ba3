import { SERVICE_ABOUT, type ServiceProgram, xmlText } from './service-program.ts'

/**
 * A Task Scheduler definition that runs the program when `account` logs on. The program must return once the node runs in the background.
 * A trigger without a user means every user, and only administrators may register that. The default priority, 7, throttles CPU and disk.
 */
export function windowsTask(
  { command: [program = '', ...args] }: Pick<ServiceProgram, 'command'>,
  account: string,
): string {
  return `<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <RegistrationInfo><Description>${xmlText(SERVICE_ABOUT)}</Description></RegistrationInfo>
  <Triggers><LogonTrigger><Enabled>true</Enabled><UserId>${xmlText(account)}</UserId></LogonTrigger></Triggers>
  <Principals>
    <Principal id="Author">
      <UserId>${xmlText(account)}</UserId>
      <LogonType>InteractiveToken</LogonType>
      <RunLevel>LeastPrivilege</RunLevel>
    </Principal>
  </Principals>
  <Settings>
    <MultipleInstancesPolicy>IgnoreNew</MultipleInstancesPolicy>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <ExecutionTimeLimit>PT0S</ExecutionTimeLimit>
    <Priority>5</Priority>
  </Settings>
  <Actions Context="Author">
    <Exec>
      <Command>${xmlText(program)}</Command>
      <Arguments>${xmlText(args.map(quoted).join(' '))}</Arguments>
    </Exec>
  </Actions>
</Task>
`
}

/** The current user as `DOMAIN\name`. In an SSH session the domain of a local account reads WORKGROUP, which names no account. */
export function windowsAccount(env: NodeJS.ProcessEnv): string {
  const domain = env.USERDOMAIN === 'WORKGROUP' ? env.COMPUTERNAME : env.USERDOMAIN
  return [domain, env.USERNAME].filter(Boolean).join('\\')
}

/** Quotes an argument for a Windows command line, where backslashes are literal unless a quotation mark follows. */
function quoted(word: string): string {
  return `"${word.replace(/(\\*)"/g, '$1$1\\"').replace(/(\\+)$/, '$1$1')}"`
}
