import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { stepsOf } from '../support/console.ts'
import { ELISION, isElision } from '../support/page-output.ts'

/** The program itself shortens long hashes and keys in lists. */
const SHORTENED_HASH = /\b[0-9a-f]{16,}…/g

const pagesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !name.includes('node_modules'))
    .map((name) => `${folder}/${name}`)

const outputOf = (page: string): string[] => stepsOf(readFileSync(page, 'utf8')).flatMap(({ expected }) => expected)

const MANUAL = ['README.md', ...pagesIn('docs')]

it('example output in the docs uses an ellipsis only for whole lines and shortened hashes', () => {
  const shortened = [...MANUAL, ...pagesIn('examples')].flatMap((page) =>
    outputOf(page)
      .filter((line) => !isElision(line) && line.replaceAll(SHORTENED_HASH, '').includes(ELISION))
      .map((line) => `${page}: ${line}`),
  )
  expect(shortened).toEqual([])
})

it('at most one in ten lines of example output in the docs has an ellipsis', () => {
  const lines = MANUAL.flatMap(outputOf)
  expect(lines.filter((line) => line.includes(ELISION)).length / lines.length).toBeLessThanOrEqual(0.1)
})
