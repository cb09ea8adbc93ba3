/** Whether an argument is one of gcc's spellings of `-specs`. */
export function isSpecsOption(arg: string): boolean {
  return /^--?specs(?:=|$)/.test(arg)
}

/** Splits a command line into the names of its specs files and all other arguments. */
export function withoutSpecs(args: readonly string[]): { names: readonly string[]; rest: readonly string[] } {
  const names: string[] = []
  const rest: string[] = []
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (!isSpecsOption(arg)) rest.push(arg)
    else if (arg.includes('=')) names.push(arg.slice(arg.indexOf('=') + 1))
    else {
      at += 1
      names.push(args[at] ?? '')
    }
  }
  return { names, rest }
}
