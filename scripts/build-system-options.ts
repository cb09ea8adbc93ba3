import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseCommandLine } from '../src/tools/cc/calls/command-line.ts'

/** Arguments that a build system adds together. */
type Arguments = readonly string[]

/** The compile options for gcc and clang in CMake's `Modules` directory. */
export function cmakeOptions(modules: string): readonly Arguments[] {
  const files = '{Compiler/{GNU,Clang,AppleClang},Platform/{*-GNU,*-Clang,*-AppleClang,Darwin,Linux,Android*,*BSD}}'
  const text =
    textOf(modules, `${files}{,-C,-CXX,-OBJC,-OBJCXX,-ASM}.cmake`) + textOf(modules, 'Platform/Android/abi-*')
  return [...text.matchAll(/^\s*(?:set ?\(|(?:string|list) ?\(APPEND )(\S+)\s([^)]*)\)/gm)]
    .filter(([, variable = '']) => /FLAG|OPTION/i.test(variable) && !CMAKE_OTHER_STEPS.test(variable))
    .map(
      ([, , value = '']) =>
        value
          .replaceAll('<PCH_FILE>', 'a.pch')
          .replace(/\$\{\w*_FLAGS\w*\}/g, ' ')
          .replace(/\$\{[^\s"]*\}|<\w+>/g, VALUE)
          .match(/[^\s";]+/g) ?? [],
    )
}

const CMAKE_OTHER_STEPS = /LINK|LDFLAG|CREATE_(?!PCH)|RPATH|RUNTIME_\S+_FLAG|SONAME|EXPORTS|VERBOSE|REGEX|Fortran|_RC_/

/** The compile options for gcc and clang in Meson's `mesonbuild` directory. */
export function mesonOptions(mesonbuild: string): readonly Arguments[] {
  const text = textOf(mesonbuild, 'compilers/mixins/{gnu,clang,clike,apple}.py')
  return [...text.matchAll(/\[\s*(f?['"]-[^\]]*)\]/g)].map(([, list = '']) =>
    (list.match(/(?:'[^']*'|"[^"]*"|[^,])+/g) ?? []).map((item) => {
      const [, literal = '', rest = VALUE] = /^f?['"]([^'"]*)['"](.*)/s.exec(item.trim()) ?? []
      return literal.replace(/\{.*\}/, VALUE) + (/^\s*(?:$|if )/.test(rest) ? '' : VALUE)
    }),
  )
}

/** The options among these that keep a compile local, both with gcc and with clang. */
export function refusedAmong(lists: readonly Arguments[]): readonly string[] {
  // The parser reports only the first refusal, so each option also gets its turn at the front.
  const tails = lists.flatMap((list) =>
    list.flatMap((arg, at) => (arg.startsWith('-') && !list[at - 1]?.startsWith('-X') ? [list.slice(at)] : [])),
  )
  const refused = tails.flatMap((tail) => {
    const args = ['-c', ...tail, VALUE, 'a.c']
    const [gcc, clang] = [parseCommandLine('gcc', args, false), parseCommandLine('clang', args, false)]
    const isUnpaired = tail[0] === '-Xclang' && !tail[1]?.startsWith('-')
    return (!isUnpaired && gcc.refusal && clang.refusedOption) || []
  })
  return [...new Set(refused)].sort()
}

/** Stands for a variable's value. */
const VALUE = '1'

function textOf(directory: string, pattern: string): string {
  const texts = globSync(pattern, { cwd: directory }).map((name) => readFileSync(join(directory, name), 'utf8'))
  return texts.join('\n').replace(/(?:^|\s)#.*/g, '')
}
