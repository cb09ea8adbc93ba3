/** A file's new text. */
export interface Edit {
  readonly path: string
  readonly text: string
}

interface Rule {
  readonly path: RegExp
  /** Returns the same text if the file does not suit it. */
  edit(text: string): string
}

const append = (addition: string) => (text: string) => `${text}\n${addition}\n`
const variable = (name: string) => `static const char ${name}[] __attribute__((used)) = "edited";`
const HEADER = /\.(?:h|hh|hpp|hxx)$/

const SOURCES: readonly Rule[] = [
  { path: /\.(?:f|f90|f95|f03)$/i, edit: append('      subroutine edited_source\n      end') },
  { path: /\.(?:c|cc|cpp|cxx|C)$/, edit: append(variable('edited_source')) },
]

const addToHeader = append(`#ifndef EDITED_HEADER\n#define EDITED_HEADER\n${variable('edited_header')}\n#endif`)
const HEADERS: readonly Rule[] = [
  // A header without a guard may be included in the middle of a declaration.
  { path: HEADER, edit: (text) => (/^#\s*(?:ifndef|pragma once)\b/m.test(text) ? addToHeader(text) : text) },
]

const GENERATOR_INPUTS: readonly Rule[] = [
  { path: /\.proto$/, edit: append('message EditedInput {}') },
  { path: HEADER, edit: (text) => text.replace(/^\s*Q_OBJECT\b/m, '$& Q_CLASSINFO("edited", "yes")') },
  // This changes the #line directives of the output.
  { path: /\.(?:y|yy|ypp|l|ll|lpp|gperf|vala)$/, edit: (text) => `\n${text}` },
  { path: /\.ui$/, edit: (text) => text.replace(/<string>|translatable="yes">/, '$&Edited ') },
  { path: /\.po$/, edit: append('msgid "an edited input"\nmsgstr "edited"') },
  { path: /\.(?:pod|md|rst|adoc|scd)$/, edit: append('Edited.') },
  { path: /\.xml$/, edit: append('<!-- edited -->') },
  { path: /(?<!Makefile|config\.h)\.in$/, edit: append('') },
]

/** Edits of a source, a header and a generator's input, as far as these files include one. Each is meant to change an output. */
export function chooseEdits(paths: readonly string[], read: (path: string) => string): readonly Edit[] {
  const edits: Edit[] = []
  for (const rules of [GENERATOR_INPUTS, HEADERS, SOURCES]) {
    const unedited = paths.filter((path) => !edits.some((edit) => edit.path === path))
    const edit = firstEdit(rules, unedited, read)
    if (edit !== undefined) edits.unshift(edit)
  }
  return edits
}

function firstEdit(rules: readonly Rule[], paths: readonly string[], read: (path: string) => string): Edit | undefined {
  for (const rule of rules) {
    for (const path of paths.filter((each) => rule.path.test(each))) {
      const before = read(path)
      const text = rule.edit(before)
      if (text !== before) return { path, text }
    }
  }
  return undefined
}
