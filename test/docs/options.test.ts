import { globSync, readFileSync } from 'node:fs'
import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { createProgram } from '../../src/cli/program.ts'

const optionsOf = ({ commands }: Command): string[] =>
  commands.flatMap((command) => [...command.options.flatMap(({ long }) => long ?? []), ...optionsOf(command)])

it.each(['{cli,cli/*}.md', 'etalon.1'])(
  '%s documents every option, including those grouped under a heading',
  async (files) => {
    const pages = globSync(`docs/reference/${files}`).map((path) => readFileSync(path, 'utf8'))
    const page = pages.join('\n').replaceAll('\\-', '-')
    const options = optionsOf((await createProgram()) as Command)
    expect(options).toContain('--mqtt-client-id')
    const documented = new Set(page.match(/--[a-z][a-z0-9-]*/g))
    expect(options.filter((option) => !documented.has(option))).toEqual([])
  },
)
