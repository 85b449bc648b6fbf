import { readdirSync, readFileSync } from 'node:fs'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasFaketime, LocalAuthority } from '../../../bench/timestamp/authority.ts'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { parseGenesis } from '../../../src/protocol/codec/genesis.ts'
import { Stamps } from '../../apps/timestamp/stamps.ts'
import { isLong } from '../../support/search.ts'
import { etalon, fixtureCopies, jsonOf, type Place, sha256Of, textOf } from '../support.ts'

/** No test renews these stamps, because that would ask the authority of the recording for its revocation lists. */

const copy = fixtureCopies()
const filesIn = (folder: string) => readdirSync(folder).map((it) => [it, sha256Of(readFileSync(`${folder}/${it}`))])
const verdictsOf = (at: Place) =>
  Object.entries(jsonOf(at('printed/timestamps.json'))) as [string, { existedBy: string }][]

const attach = (at: Place, file: string) => etalon(at, `timestamp attach /${file} --data /timestamps/folder --out /age`)

afterEach(() => {
  vi.useRealTimers()
})

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = releasesSince('f2da1a4').filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the time stamps of %s', (release) => {
  it('still prove the same `existedBy` time, even after the first authority certificate has expired', async () => {
    const at = copy(release)
    const stamps = '--timestamps /timestamps/attached --tsa-trust /timestamps/root.pem'
    expect(verdictsOf(at)).toHaveLength(3)
    for (const [file, verdict] of verdictsOf(at)) {
      vi.setSystemTime('2025-01-07')
      expect((await etalon(at, `verify /${file} G ${stamps}`)).json).toMatchObject({ ...verdict, valid: true })
      vi.setSystemTime('2026-06-01')
      expect((await etalon(at, `verify /${file} G ${stamps}`)).json.existedBy).toBe(verdict.existedBy)
    }
  })

  it('give byte-identical files when `timestamp attach` is run again', async () => {
    const at = copy(release)
    for (const [file] of verdictsOf(at)) await attach(at, file)
    expect(filesIn(at('age'))).toEqual(filesIn(at('timestamps/attached')))
  })

  it.skipIf(!hasFaketime)(
    'can be extended by another time-stamp authority, covering the old blocks and a new one',
    async () => {
      const at = copy(release)
      vi.setSystemTime('2025-02-01')
      const authority = await LocalAuthority.start({ name: 'Next' })
      onTestFinished(() => authority.close())
      const stamps = new Stamps(at('timestamps/folder'), parseGenesis(textOf(at('network/genesis.json'))))
      await stamps.stamp(authority, [textOf(at('receipts/before-crash.json'))])
      for (const file of [...verdictsOf(at).map(([path]) => path), 'receipts/before-crash.json']) {
        await attach(at, file)
        const trusting = (path: string) => (path === '/root.pem' ? authority.rootPath : at(path))
        const { json } = await etalon(trusting, `verify /${file} G --timestamps /age --tsa-trust /root.pem`)
        expect(json, file).toMatchObject({ valid: true, existedBy: '2025-02-01T00:00:00.000Z' })
      }
      expect(filesIn(at('age'))).toEqual(expect.arrayContaining(filesIn(at('timestamps/attached'))))
    },
  )
})
