import { cpSync, rmSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { EtalonClient } from '../../../src/entries/client.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { eventually } from '../../support/eventually.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { changeJson, etalon, fixtureCopies, formatOf, jsonOf } from '../support.ts'

/** test/fixtures/README.md describes these folders. */

const copy = fixtureCopies()
const CONFIG = '--config /gap/network/utility/config.json'
const DATA = 'gap/network/utility/data'
const WHOLE = { holds: true, replayed: true, oldest: 1, problems: [] }

/** These ledgers have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = releasesSince('7b6623d').filter(
  (release) => isLong || !['7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)("release %s's ledger with a gap in its blocks", (release) => {
  it('still verifies as before, and `ledger import` adds exactly the missing blocks', async () => {
    const at = copy(release)
    const verified = await etalon(at, `ledger verify ${CONFIG}`)
    expect(verified).toMatchObject({ exit: 0, json: jsonOf(at('printed/ledger-gap.json')) })
    expect(await formatOf(at(`${DATA}/ledger`))).toBe(7)
    const { gaps } = jsonOf(at('printed/history-gap.json'))
    expect(gaps).toMatchObject([{ from: expect.toSatisfy((height: number) => height > 1) }])
    const imported = await etalon(at, `ledger import /gap/network/nmi/data ${CONFIG}`)
    expect(imported).toMatchObject({ exit: 0, json: { ...jsonOf(at('printed/import.json')), added: gaps } })
    expect((await etalon(at, `ledger verify ${CONFIG} --replay`)).json).toMatchObject(WHOLE)
  })

  it('passes `ledger verify --replay` in a copy whose gap was filled by that release', async () => {
    const at = copy(release)
    rmSync(at(DATA), { recursive: true })
    cpSync(at('gap/filled'), at(DATA), { recursive: true })
    const { json } = await etalon(at, `ledger verify ${CONFIG} --replay`)
    expect(json).toMatchObject({ ...jsonOf(at('printed/ledger-filled.json')), ...WHOLE })
  })

  it('is backfilled from a peer that still has the blocks, and then serves the old receipts', async () => {
    const at = copy(release)
    // The default wait has run out since the recording.
    changeJson(at('gap/network/nmi/config.json'), { pruneWaitMs: Date.now() })
    await resume(at, 'gap/network', async ({ light: { genesis } }, [, , , url]) => {
      const status = async () => (await (await fetch(`${url}/v1/status`)).json()) as NodeStatus
      await eventually(async () => (await status()).history.gaps.length === 0, 'the gap is filled')
      const client = new EtalonClient({ genesis, urls: [url], timeoutMs: 200_000 })
      for (const name of ['below', 'inside']) {
        const { transaction, height, result } = jsonOf(at(`gap/${name}.json`))
        expect(await client.receipt(String(transaction)), name).toMatchObject({ height, result })
      }
    })
    expect((await etalon(at, `ledger verify ${CONFIG} --replay`)).json).toMatchObject(WHOLE)
  })
})
