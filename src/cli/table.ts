import { escaped } from '../base/visible-text.ts'

export { escaped }

const GAP = '  '

/** Formats rows with aligned columns. Each row is one line, whatever its cells contain. */
export function columns(cells: readonly (readonly string[])[]): string {
  const rows = cells.map((row) => row.map(escaped))
  const widths: number[] = []
  for (const row of rows) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, cell.length)
    })
  }
  return rows
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd(widths[i] ?? 0))
        .join(GAP)
        .trimEnd(),
    )
    .join('\n')
}

/** Formats a title, followed by indented label-value pairs. */
export function card(title: string, fields: readonly (readonly [string, string])[]): string {
  return `${escaped(title)}\n${indent(columns(fields))}`
}

export function indent(text: string, by = GAP): string {
  return text.replaceAll(/^(?=.)/gm, by)
}

const WIDTH = 100

/** Breaks a text at spaces into lines of at most `width` characters. A longer word gets its own line, unbroken. */
export function wrap(text: string, width = WIDTH): string {
  const lines: string[] = []
  let line = ''
  for (const word of escaped(text).split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line)
      line = word
    } else line = line === '' ? word : `${line} ${word}`
  }
  return [...lines, line].join('\n')
}
