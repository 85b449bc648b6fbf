import { describe, expect, it } from 'vitest'
import { problemsOf } from '../scripts/release/interface/upgrade-steps.mjs'

const BREAK = 'commands etalon status: has lost --wait='
const MARK = `<!-- breaks: ${BREAK} -->`
const ITEM = `- \`status --wait\` is now \`--timeout\`.\n  **To upgrade:** rename the flag.\n  ${MARK}\n`
const NO_STEP = `CHANGELOG.md gives no upgrade step for: ${BREAK}`

const upgrading = (text, heading = '0.10.0 (not released yet)') =>
  `# Changelog\n\n## ${heading}\n\n### Upgrading\n\n${text}`
const problems = (findings, changelog, skipped) => problemsOf(findings, { changelog, version: '0.10.0', skipped })

describe('a break of the interface', () => {
  it.each(['0.10.0', '0.10.0 (not released yet)'])(
    'is accepted with an upgrade step in the section "%s"',
    (heading) => {
      expect(problems([BREAK], upgrading(`- Another item.\n${ITEM}\n### Fixes\n`, heading))).toEqual([])
    },
  )

  it('can share an entry with others that differ in one name', () => {
    const [a, b, c] = ['A', 'B', 'C'].map((name) => `types etalon ${name}: is missing`)
    const changelog = upgrading('- Gone. **To upgrade:** use D.\n  <!-- breaks: types etalon {A,B}: is missing -->\n')
    expect(problems([a, b, c], changelog)).toEqual([c])
    expect(problems([a], changelog)).toEqual([`CHANGELOG.md lists a break that does not exist: ${b}`])
  })

  it('is reported unless an entry names it exactly', () => {
    const others = [`${BREAK}x`, BREAK.slice(0, -1)]
    expect(problems([BREAK, ...others], upgrading(ITEM))).toEqual(others)
  })

  it.each([
    ['an earlier version', `${upgrading('')}## 0.9.0\n\n### Upgrading\n\n${ITEM}`],
    ['a version that starts with the same digits', upgrading(ITEM, '0.10.01')],
  ])('is reported if its entry belongs to %s', (_, changelog) => {
    expect(problems([BREAK], changelog)).toEqual([BREAK])
  })

  it.each([
    ['has no step', `- The flag is gone.\n  ${MARK}\n`],
    ['has an empty step', `- The flag is gone. **To upgrade:**\n  ${MARK}\n`],
    ["follows another item's step", `- One. **To upgrade:** do this.\n- Two.\n  ${MARK}\n`],
    ['is not a list item', `**To upgrade:** rename the flag. ${MARK}\n`],
    ['is not under "Upgrading"', `### Highlights\n\n${ITEM}`],
  ])('is reported if its entry %s', (_, text) => {
    expect(problems([BREAK], upgrading(text))).toEqual([NO_STEP])
  })
})

describe('an entry for a break that does not exist', () => {
  it('is reported', () => {
    expect(problems([], upgrading(ITEM), ['python'])).toEqual([
      `CHANGELOG.md lists a break that does not exist: ${BREAK}`,
    ])
  })

  it('is not reported if this machine could not compare its snapshot', () => {
    expect(problems([], upgrading(ITEM), ['commands'])).toEqual([])
  })
})
