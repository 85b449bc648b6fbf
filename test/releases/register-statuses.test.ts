import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../cli/support.ts'
import { runHistory } from '../contracts/register-history/history.ts'
import { noonsOf, standingAt } from '../contracts/register-history/model.ts'
import { PREVIOUS, releaseFolder } from './builds.ts'

const at = temporaryFolder()

it("the previous release's verifier gives the statuses of the model for the records that this build writes", async () => {
  const entry = pathToFileURL(join(releaseFolder(PREVIOUS), 'dist/src/metrology/rules/pki/legal-status.js'))
  const { legalStatusAt } = await import(entry.href)
  for (let seed = 101; seed <= 124; seed++) {
    const { record, life } = await runHistory(seed, at('list.csv'))
    const times = noonsOf(life.visits)
    expect(
      times.map((it) => legalStatusAt(record, it).status),
      `seed ${seed}`,
    ).toEqual(times.map((it) => standingAt(life, it).status))
  }
})
