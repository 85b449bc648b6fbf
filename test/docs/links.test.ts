import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { describe, expect, it } from 'vitest'

const LINK = /\]\(([^)#\s:]*)(#[^)]*)?\)/g

/** The anchor of a heading, as GitHub derives it. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\- _]/gu, '')
    .replaceAll(' ', '-')

function anchorsOf(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(/^#+ (.*)$/gm)].map(([, heading]) => `#${anchorOf(String(heading))}`))
}

/** Links of a page that lead to a missing file or heading. */
function brokenLinks(page: string, text: string): string[] {
  return [...text.matchAll(LINK)].flatMap(([, link = '', anchor]) => {
    const target = link === '' ? page : posix.join(posix.dirname(page), link)
    const isBroken = link !== '' && !existsSync(target)
    if (isBroken) return [`${page}: ${link}`]
    if (anchor === undefined || !target.endsWith('.md')) return []
    const content = target === page ? text : readFileSync(target, 'utf8')
    return anchorsOf(content).has(anchor) ? [] : [`${page}: ${link}${anchor}`]
  })
}

describe('links between pages', () => {
  const pages = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', '*.md'], {
    encoding: 'utf8',
  })
    .trim()
    .split('\n')
    .filter((page) => existsSync(page))

  it('point to files and headings that exist', () => {
    expect(pages.length).toBeGreaterThan(20)
    expect(pages.flatMap((page) => brokenLinks(page, readFileSync(page, 'utf8')))).toEqual([])
  })

  it('are reported if they are broken', () => {
    expect(brokenLinks('README.md', '[a](docs/nowhere.md) [b](#nothing)')).toEqual([
      'README.md: docs/nowhere.md',
      'README.md: #nothing',
    ])
  })
})
