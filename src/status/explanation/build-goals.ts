import { programName } from '../../base/programs/program-name.ts'

const BUILD_TOOL = /^(?:g?make|ninja|ninja-build)$/
/** Programs that run the rest of their command line, and the words that may come before that. */
const PREFIX = /^(?:env|nice|ionice|time|nohup|timeout|-.*|\d+\w?|\w+=.*)$/
/** Options whose value is a separate word, and no goal. */
const TAKES_VALUE = /^(?:-[CfIoW]|--(?:directory|file|makefile|build|config|preset))$/
/** Goals whose commands always run or write nothing, also with a prefix or a suffix as in `distcheck` and `install/strip`. */
const UNCACHED_GOAL = /^(?:dist|un|install|maintainer-)?(?:check|tests?|install|clean)(?:$|[-_/])/

/** Whether a command line has make or ninja build something, as opposed to testing, installing or cleaning. */
export function buildsWithMakeOrNinja(command: string): boolean {
  const words = command.replaceAll("'", '').split(' ')
  const start = words.findIndex((word) => !PREFIX.test(word) && !PREFIX.test(programName(word)))
  const [path = '', ...args] = words.slice(start)
  const program = programName(path)
  const isBuild =
    BUILD_TOOL.test(program) ||
    (program === 'cmake' && args[0] === '--build') ||
    (program === 'meson' && args[0] === 'compile')
  const goals = args.filter((_, index) => !TAKES_VALUE.test(args[index - 1] ?? ''))
  return isBuild && !goals.some((goal) => UNCACHED_GOAL.test(goal.replace(/^--target=/, '')))
}
