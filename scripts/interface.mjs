// Compares the interface of a build with the snapshots of all releases. test/fixtures/interface/README.md describes them.
//
//   node scripts/interface.mjs [BUILD]            lists what the build, by default this checkout, has lost or changed
//   node scripts/interface.mjs --record COMMIT    adds the snapshot of a release, from its own build
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compareExports } from './interface/compare-types.mjs'
import { describeBuild } from './interface/describe.mjs'
import { compareFacts } from './interface/facts.mjs'
import { RELEASES, releasedBuild } from './releases.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const SNAPSHOTS = join(root, 'test/fixtures/interface')

/** @param {string} commit @returns {Promise<string[]>} problems */
async function record(commit) {
  const folder = join(SNAPSHOTS, String(commit))
  if (!RELEASES.includes(commit)) return [`${commit} is not a release; add it to scripts/releases.mjs first`]
  if (existsSync(folder)) return [`${commit} has a snapshot, and a snapshot is never recorded again`]
  const texts = await describeBuild(realpathSync(releasedBuild(commit)))
  if (Object.values(texts).includes(undefined)) return ['the snapshot of the Python client needs python3']
  mkdirSync(folder, { recursive: true })
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, `${name}.txt`), text)
  return []
}

/** Returns the accepted differences. Each is an item of a list below the heading and the text that give its reason. */
function exceptions() {
  const [, ...sections] = readFileSync(join(SNAPSHOTS, 'exceptions.md'), 'utf8').split(/^## /m)
  return sections.flatMap((section) => {
    const [heading, reason = ''] = section.split('\n\n')
    if (!/^[^-\s]/.test(reason)) throw new Error(`the exception "${heading}" has no reason`)
    return [...section.matchAll(/^- `(.*)`$/gm)].map(([, finding]) => finding)
  })
}

/** @param {string} build @returns {Promise<string[]>} problems */
async function check(build) {
  const current = await describeBuild(realpathSync(build))
  const findings = RELEASES.flatMap((commit) =>
    readdirSync(join(SNAPSHOTS, commit)).flatMap((file) => {
      const name = basename(file, '.txt')
      if (!(name in current)) return [`${commit} ${name}: is missing`]
      const text = current[name]
      if (text === undefined) return []
      const released = readFileSync(join(SNAPSHOTS, commit, file), 'utf8')
      const compare = name === 'types' ? compareExports : compareFacts
      return compare(released, text).map((finding) => `${commit} ${name} ${finding}`)
    }),
  )
  const accepted = exceptions()
  return [
    ...findings.filter((it) => !accepted.includes(it)),
    ...accepted.filter((it) => !findings.includes(it)).map((it) => `exceptions.md lists what is no difference: ${it}`),
  ]
}

const [first = root, commit] = process.argv.slice(2)
const problems = first === '--record' ? await record(commit) : await check(first)
for (const problem of problems) process.stdout.write(`${problem}\n`)
process.exitCode = problems.length === 0 ? 0 : 1
