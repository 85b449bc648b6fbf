import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { nodeRefusal } from '../../src/platform/node-version.ts'

const read = (path) => readFileSync(path, 'utf8')

it.each(['20.20.2', '22.22.0', '24.22.0', '24.24.1', '25.20.0', '26.2.0', '26.12.0', '26.13.9'])(
  'Node %s is refused, with the version to install',
  (version) => {
    expect(nodeRefusal(version)).toEqual({
      code: 'system/unsupported-node',
      message: `etalon needs Node 26.14 or later, but this is Node ${version}`,
      remedy: expect.stringContaining('Install Node 26.14 or later'),
    })
  },
)

it.each(['26.14.0', '26.100.1', '27.0.0', '28.0.0-nightly20270101'])('Node %s is supported', (version) => {
  expect(nodeRefusal(version)).toBeUndefined()
})

it('the package, the version file, the container and the manual ask for the Node that etalon accepts', () => {
  const [, major, minor] = /^>=(\d+)\.(\d+)\.0$/.exec(JSON.parse(read('package.json')).engines.node)
  expect(nodeRefusal(`${major}.${minor - 1}.0`).message).toContain(`needs Node ${major}.${minor} or later`)
  expect(read('.nvmrc')).toBe(`${major}\n`)
  expect(read('Dockerfile')).toContain(`BASE=node:${major}-`)
  for (const page of ['README.md', 'docs/how-to/install.md', 'docs/reference/platforms.md'])
    expect(read(page), page).toContain(`${major}.${minor} or later`)
})
