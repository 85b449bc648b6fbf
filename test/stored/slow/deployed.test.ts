import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { eventually } from '../../support/eventually.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf, ORGANIZATIONS, textOf } from '../support.ts'

/** test/fixtures/README.md lists what happened on this ledger. */

const copy = fixtureCopies()
const GENESIS = '--genesis /deployed/network/genesis.json'
const configOf = (name: string): string => `--config /deployed/network/${name}/config.json`

/** Later releases deployed the same code, so only the campaigns resume these ledgers. */
const RELEASES = releasesSince('7129efe').filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(RELEASES)("release %s's ledger with deployed code", (release) => {
  it('passes verification and replay, and gives the same export as in that release', async () => {
    const at = copy(release)
    for (const name of ORGANIZATIONS) {
      const { exit, json } = await etalon(at, `ledger verify ${configOf(name)}`)
      expect([exit, json], name).toMatchObject([0, { holds: true, problems: [] }])
    }
    const { json } = await etalon(at, `ledger verify ${configOf('nmi')} --replay`)
    expect(json).toMatchObject({ holds: true, replayed: true, oldest: 1, problems: [] })
    const exported = await etalon(at, `export verify /deployed/blocks.jsonl ${GENESIS}`)
    expect(exported.json).toMatchObject({ valid: true, from: 1 })
    await etalon(at, `export ${configOf('nmi')} --to ${exported.json.to} --out /again.jsonl`)
    expect(textOf(at('again.jsonl'))).toBe(textOf(at('deployed/blocks.jsonl')))
  })

  it('resumes with its code and its state, and completes the pending admin takeover', async () => {
    const at = copy(release)
    const height = await resume(at, 'deployed/network', async (client, [url]) => {
      const run = (line: string) => etalon(at, `${line} --url ${url} ${GENESIS}`)
      expect((await client.submit('weights', 'migrate', { ids: ['kg-1'] })).status).toBe('done')
      expect(await client.query('weights', 'ownedBy', { owner: 'maker' })).toEqual(['kg-1', 'kg-2'])
      expect(await client.query('weights', 'weight', { id: 'kg-1' })).toMatchObject({ calibration: { conforms: true } })
      await run('code show weights --out /shown.js')
      expect(textOf(at('shown.js'))).toBe(textOf(at('code/weights-1.1.0.js')))

      await expect(client.query('tally', 'count', {})).rejects.toMatchObject({ code: 'runtime/unknown-contract' })
      expect((await client.state('tally/count')).value).toBe(16)

      const fare = await run(`measure reevaluate /deployed/fare.json @${at('code/trip.json')}`)
      const printed = jsonOf(at('printed/fare.json'))
      // Since 0.7.0, the answer names the height at which the approval was read, and the ledger has grown since.
      const approval = printed.approval as { knownAtHeight: number } | undefined
      const knownAtHeight = expect.toSatisfy((it: number) => it > Number(approval?.knownAtHeight))
      const expected = approval === undefined ? printed : { ...printed, approval: { ...approval, knownAtHeight } }
      // Since 0.8.0, so does the verdict on the instrument's key.
      const verdicts = printed.verdicts === undefined ? {} : { verdicts: { ...printed.verdicts, knownAtHeight } }
      expect(fare).toMatchObject({ exit: 0, json: { ...expected, ...verdicts } })

      const adminOf = (organization: string) => client.query('identity', 'member', { organization, name: 'admin' })
      for (const organization of ['utility', 'notified']) {
        const { publicKey } = jsonOf(at(`deployed/${organization}-admin.key.json`))
        await eventually(async () => (await adminOf(organization)).publicKey === publicKey, `${organization}'s admin`)
      }
      const again = 'org propose replace-admin notified /deployed/notified-admin.json'
      const proposed = await run(`${again} --key /deployed/network/nmi/admin.key.json`)
      expect(proposed).toMatchObject({ exit: 0, json: { status: 'done' } })
    })
    const { json } = await etalon(at, `ledger verify ${configOf('nmi')} --replay`)
    expect(json).toMatchObject({ holds: true, replayed: true })
    expect(json.blocks).toBeGreaterThanOrEqual(height)
  })
})
