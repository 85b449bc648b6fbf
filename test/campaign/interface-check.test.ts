import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { RELEASE } from '../../src/base/release.ts'
import { compare, hasPython } from '../support/compare-interface.ts'
import { ALL_PLANTS, CHANGES, PYTHON_CHANGES } from '../support/interface-plants.ts'

/** The comparison of interface.test.ts must find changes that are planted in a copy of the compiled program. */

const [ACCEPTED, GONE] = ['errors keys/too-open: is missing', 'commands etalon status: is missing']
const CHANGELOG = `## ${RELEASE}

### Upgrading

- An error code and a command have new names. **To upgrade:** use those.
  <!-- breaks: ${ACCEPTED} -->
  <!-- breaks: ${GONE} -->
`

describe('the interface compatibility check', () => {
  const build = mkdtempSync(join(tmpdir(), 'etalon-planted-'))
  let findings: readonly string[]

  beforeAll(() => {
    cpSync('dist/src', join(build, 'dist/src'), { recursive: true, filter: (path) => !path.endsWith('.map') })
    cpSync('clients/python/src', join(build, 'clients/python/src'), { recursive: true })
    cpSync('package.json', join(build, 'package.json'))
    writeFileSync(join(build, 'CHANGELOG.md'), CHANGELOG)
    // The agents of `bench run` start from the bundle, and deployed code needs the engine.
    for (const path of ['node_modules', 'dist/bundle', 'dist/kernel', 'dist/sandbox'])
      symlinkSync(resolve(path), join(build, path))
    for (const [file, from, to] of ALL_PLANTS) {
      const path = join(build, 'dist/src', file)
      const text = readFileSync(path, 'utf8')
      const planted = text.replace(from, to)
      if (planted === text) throw new Error(`${file} no longer contains ${from}; adapt the planted change`)
      writeFileSync(path, planted)
    }
    const result = compare(build)
    expect(result).toMatchObject({ status: 1, stderr: '' })
    findings = result.findings
  })

  afterAll(() => rmSync(build, { recursive: true }))

  it.each(Object.entries(CHANGES).filter(([, [, , , finding]]) => finding !== ACCEPTED))(
    'detects %s',
    (_, [, , , finding]) => {
      expect(findings).toContain(finding)
    },
  )

  it('accepts a break whose upgrade step is in the changelog, and rejects an entry for a break that does not exist', () => {
    expect(findings.filter((it) => it.endsWith(ACCEPTED) || it.endsWith(GONE))).toEqual([
      `CHANGELOG.md lists a break that does not exist: ${GONE}`,
    ])
  })

  it.skipIf(!hasPython).each(Object.entries(PYTHON_CHANGES))(
    'detects %s in the Python client',
    (_, [, , , finding]) => {
      expect(findings).toContain(`python ${finding}`)
    },
  )

  it('does not report additions to the interface as breaking changes', () => {
    expect(findings.filter((finding) => finding.includes('planted'))).toEqual([])
  })
})
