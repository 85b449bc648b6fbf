// Compares the interface of a build with the snapshot of the newest release. test/fixtures/interface/README.md describes it.
//
//   node scripts/release/interface.mjs [BUILD]     lists what the build, by default this checkout, breaks without an upgrade step
//   node scripts/release/interface.mjs --record    writes the snapshot of the newest release, from its own build
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compareExports } from './interface/compare-types.mjs'
import { describeBuild } from './interface/describe.mjs'
import { compareFacts } from './interface/facts.mjs'
import { problemsOf } from './interface/upgrade-steps.mjs'
import { RELEASES, releasedBuild } from './releases.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const NEWEST = RELEASES.at(-1)
const SNAPSHOT = join(root, 'test/fixtures/interface', NEWEST)

/** @returns {Promise<string[]>} problems */
async function record() {
  if (existsSync(SNAPSHOT)) return [`${NEWEST} has a snapshot, and a snapshot is never recorded again`]
  const texts = await describeBuild(realpathSync(releasedBuild(NEWEST)))
  if (Object.values(texts).includes(undefined)) return ['the snapshot of the Python client needs python3']
  mkdirSync(SNAPSHOT, { recursive: true })
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(SNAPSHOT, `${name}.txt`), text)
  return []
}

/** @param {string} build @returns {Promise<string[]>} problems */
async function check(build) {
  const current = await describeBuild(realpathSync(build))
  const skipped = Object.keys(current).filter((name) => current[name] === undefined)
  const findings = readdirSync(SNAPSHOT).flatMap((file) => {
    const name = basename(file, '.txt')
    if (!(name in current)) return [`${name}: is missing`]
    if (skipped.includes(name)) return []
    const compare = name === 'types' ? compareExports : compareFacts
    return compare(readFileSync(join(SNAPSHOT, file), 'utf8'), current[name]).map((finding) => `${name} ${finding}`)
  })
  const { version } = JSON.parse(readFileSync(join(build, 'package.json'), 'utf8'))
  return problemsOf(findings, { changelog: readFileSync(join(build, 'CHANGELOG.md'), 'utf8'), version, skipped })
}

const [first = root] = process.argv.slice(2)
const problems = first === '--record' ? await record() : await check(first)
for (const problem of problems) process.stdout.write(`${problem}\n`)
process.exitCode = problems.length === 0 ? 0 : 1
