import { ARCHITECTURES } from '../src/base/compiler-name.ts'
import { DEFAULT_TOOL } from '../src/base/tool-names.ts'
import { TOOLS } from '../src/tools/registry.ts'

const NOTICE = 'Generated from the definitions in src/tools by scripts/write-tool-programs.ts.'

/** The lists of programs for the launchers and for hgbuild, which must start without loading the tools. By path. */
export function toolProgramFiles(): Readonly<Record<string, string>> {
  const tools = Object.entries(TOOLS).map(([tool, { programs }]) => ({ tool, programs }))
  const rows = tools.map(({ tool, programs }) => `  "${tool}": ${JSON.stringify(programs)},\n`).join('')
  const macro = (name: string, names: readonly string[]) =>
    `#define ${name} {${names.map((each) => `"${each}", `).join('')}NULL}\n`
  const others = tools.flatMap(({ tool, programs }) =>
    tool !== DEFAULT_TOOL && programs.isCompiler ? programs.names : [],
  )
  const extensions = JSON.stringify(Object.values(TOOLS).flatMap((tool) => tool.guessedExtensions ?? []))
  return {
    'src/base/tool-programs.ts': `// ${NOTICE}\n// biome-ignore format: generated\nexport const TOOL_PROGRAMS = {\n${rows}}\n// biome-ignore format: generated\nexport const GUESSED_EXTENSIONS = new Set(${extensions})\n`,
    'src/launcher/tool-programs.h': `/* ${NOTICE} */\n${macro('C_COMPILER_NAMES', TOOLS[DEFAULT_TOOL].programs.names)}${macro('OTHER_COMPILER_NAMES', others)}${macro('ARCHITECTURES', ARCHITECTURES)}`,
  }
}
