import { TOOL_PROGRAMS } from './tool-programs.ts'

export type ToolName = keyof typeof TOOL_PROGRAMS

export const TOOL_NAMES = Object.keys(TOOL_PROGRAMS) as readonly ToolName[]

/** Serves every program that no other tool claims, because C compilers and their wrappers go by any name. */
export const DEFAULT_TOOL = 'cc' satisfies ToolName

const BY_PROGRAM: ReadonlyMap<string, ToolName> = new Map(
  TOOL_NAMES.flatMap((tool) => TOOL_PROGRAMS[tool].names.map((name) => [name, tool] as const)),
)

/** The tool for a program's name or path, which may end with a version. */
export function toolOf(program: string): ToolName {
  const name = program.slice(Math.max(program.lastIndexOf('/'), program.lastIndexOf('\\')) + 1)
  return BY_PROGRAM.get(name.toLowerCase().replace(/(?:-[\d.]+)?(?:\.exe)?$/, '')) ?? DEFAULT_TOOL
}

/** Whether a program belongs to another tool than the default. */
export function isOtherTool(program: string): boolean {
  return toolOf(program) !== DEFAULT_TOOL
}

/** How job records name a source that another tool than the default works on. */
export function subjectOf(source: string, tool: ToolName): string {
  return `${source} (${tool})`
}

export function parseSubject(subject: string): { readonly source: string; readonly tool: ToolName } {
  const tool = TOOL_NAMES.find((name) => subject.endsWith(subjectOf('', name)))
  return tool ? { source: subject.slice(0, subject.lastIndexOf(' (')), tool } : { source: subject, tool: DEFAULT_TOOL }
}
