/** `npm run model`: long searches in the model. Exits with 1 if a search has another result than expected. */
import { parseArgs } from 'node:util'
import { FIRST_RUN, NOT_FOUND } from './first-runs.ts'
import { PLANT_NAMES } from './plants.ts'
import { CORE_VARIANTS, driveCores, firstRunOf, type Runs, walkMany } from './searches.ts'
import { VARIANTS } from './variants.ts'

const USAGE = `usage: npm run model -- SEARCH [--size N] [--first N] [--only TEXT]

  walks    N random runs of each variant (default 10000), from run --first on
  cores    N runs of each variant that drive real cores
  plants   the first of N runs that reveals each planted bug, for first-runs.ts
  --only   only variants or bugs whose name contains one of these texts, separated by commas`

const say = (text: string): void => console.log(text)

const SEARCHES: Record<string, (runs: Runs, isChosen: (name: string) => boolean) => boolean> = {
  walks(runs, isChosen) {
    for (const { name, walk } of VARIANTS) if (isChosen(name)) say(`${name}: ${walkMany(walk, runs)} certificates`)
    return true
  },
  cores(runs, isChosen) {
    for (const { name, walk } of CORE_VARIANTS) {
      if (isChosen(name)) say(`${name}: ${JSON.stringify(driveCores(walk, runs))}`)
    }
    return true
  },
  plants(runs, isChosen) {
    const surprises = PLANT_NAMES.filter(isChosen).filter((name) => {
      const run = firstRunOf(name, runs)
      say(run === undefined ? `  // '${name}': not within ${runs.runs} runs` : `  '${name}': ${run},`)
      return run === undefined ? name in FIRST_RUN : NOT_FOUND.includes(name)
    })
    if (surprises.length > 0) say(`not as first-runs.ts says: ${surprises.join(', ')}`)
    return surprises.length === 0
  },
}

function main(): number {
  const options = { size: { type: 'string' }, first: { type: 'string' }, only: { type: 'string' } } as const
  const { values, positionals } = parseArgs({ options, allowPositionals: true, strict: false })
  const search = SEARCHES[positionals.join(' ')]
  const runs = { first: Number(values.first ?? 1), runs: Number(values.size ?? 10_000) }
  const isKnown = Object.keys(values).every((name) => name in options)
  if (search === undefined || !isKnown || !Object.values(runs).every((n) => Number.isSafeInteger(n) && n > 0)) {
    console.error(USAGE)
    return 2
  }
  const texts = String(values.only ?? '').split(',')
  return search(runs, (name) => texts.some((text) => name.includes(text))) ? 0 : 1
}

process.exitCode = main()
