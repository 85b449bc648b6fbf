import { appendFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { profileProblem } from '../../../src/apps/measuring/attestation/profile.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { changeJson, etalon, fixtureCopies, jsonOf, judgedOffline, ORGANIZATIONS } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()

describe.each(releasesSince('5a07349'))('the attested results of %s', (release) => {
  const at = copy(release)

  it.each([
    ['heat', '10.23'],
    ['fare', '24.17'],
    ...(release === '5a07349'
      ? []
      : [
          ['calibrated', '10.23'],
          ['recalibrated', '10.24'],
        ]),
    ...(releasesSince('86d0d8d').includes(release) ? [['expired', '10.23']] : []),
    ...(releasesSince('63e3b76').includes(release) ? [['retired', '10.23']] : []),
  ])('verify, and are recomputed offline from their saved files: %s', async (name, amount) => {
    const receipt = `/programs/${name}.json`
    const verified = await etalon(at, `verify ${receipt} G`)
    expect(verified).toMatchObject({ exit: 0, json: { ...jsonOf(at(`printed/attested-${name}.json`)), valid: true } })
    const { exit, json } = await etalon(at, `measure reevaluate ${receipt} G`)
    const printed = jsonOf(at(`printed/recomputed-${name}.json`))
    // The release read the approval from its network. The saved proof is from the block before the result.
    const knownAtHeight = Number(verified.json.height) - 1
    const offline = printed.approval === undefined ? {} : { approval: { ...printed.approval, knownAtHeight } }
    expect([exit, json]).toMatchObject([0, { ...judgedOffline(printed), ...offline }])
    expect(json).toMatchObject({ same: true, again: { amounts: [{ amount }] }, attestation: { attesters: [{}, {}] } })

    appendFileSync(at(`programs/${name}.json.data/raw-data`), '\n')
    expect((await etalon(at, `measure reevaluate ${receipt} G`)).json).toMatchObject({
      error: { code: 'measure/input-differs' },
    })
  })
})

/** These releases have the same profile as 63e3b76, so only the campaigns check their recordings. */
const PROFILES = releasesSince('7b6623d').filter(
  (release) => isLong || !['7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(PROFILES)('WebAssembly profile 1, as recorded by %s,', (release) => {
  const at = copy(release)

  it('still accepts and rejects the same modules', () => {
    const recorded = jsonOf(at('profile/accepted.json'))
    const verdicts = Object.keys(recorded).map((hex) => [hex, profileProblem(Buffer.from(hex, 'hex')) === undefined])
    expect(Object.fromEntries(verdicts)).toEqual(recorded)
    expect(new Set(Object.values(recorded))).toEqual(new Set([true, false]))
  })

  it('still gives a program the same NaNs, clocks, streams and random bytes', async () => {
    const { timeMs: _timeMs, ...printed } = jsonOf(at('printed/profile-probe.json'))
    expect(printed.values).toHaveLength(256)
    expect(await etalon(at, 'code run /profile/probe.wasm /profile/raw-data')).toMatchObject({ exit: 0, json: printed })
  })
})

/** These releases recorded the same calibrations as 63e3b76, so only the campaigns resume their networks. */
it.each(releasesSince('7b6623d').filter((release) => isLong || !['86d0d8d', 'f575f63'].includes(release)))(
  'the recalibrated instrument of %s keeps its calibration log and values, and still rejects a counter that was already used',
  async (release) => {
    const at = copy(release)
    for (const name of ORGANIZATIONS)
      changeJson(at(`network/${name}/config.json`), { attestation: { timeMsMax: 300_000 } })
    await resume(at, 'network', async (_, urls) => {
      const run = (line: string) => etalon(at, `${line} --url ${urls.join(' --url ')} G`)
      const { height: _height, ...log } = jsonOf(at('printed/calibrations.json'))
      expect((await run('measure log house-13')).json).toMatchObject(log)

      const keys = '--instrument-key /programs/hm-13.pem --key /network/utility/admin.key.json'
      const rawData = `@${at('programs/recalibrated.json.data/raw-data')}`
      const measure = (counter: number) =>
        run(`measure run house-13 1.0.0 ${rawData} --counter ${counter} ${keys} --out /${counter}.json`)
      expect(JSON.stringify(await measure(1))).toContain('measuring/counter-used')
      // Measuring 1.3.0 applies the newest values. Later recordings recalibrated from counter 3.
      const [revision, volumePpm, amount] = release === '7b6623d' ? [2, 1_200, '10.24'] : [1, -350, '10.23']
      expect((await measure(2)).json.result).toMatchObject({
        calibration: { revision, values: { volumePpm } },
        finding: { amounts: [{ amount }] },
      })
    })
  },
)

it.each(releasesSince('63e3b76'))(
  'the version of %s that retires a parameter still ignores its stored value',
  async (release) => {
    const at = copy(release)
    const retirement = jsonOf(at('receipts/measuring-retirement.json'))
    expect(retirement.result).toMatchObject({ software: 'estate', version: '2.0.0', retiredParameters: ['volumePpm'] })
    for (const name of ORGANIZATIONS)
      changeJson(at(`network/${name}/config.json`), { attestation: { timeMsMax: 300_000 } })
    await resume(at, 'network', async (_, urls) => {
      const run = (line: string) => etalon(at, `${line} --url ${urls.join(' --url ')} G`)
      expect((await run('measure identify house-15')).json).toMatchObject({
        ...jsonOf(at('printed/identify-retired.json')),
        calibration: { values: { volumePpm: 1_200 } },
        ignoredValues: [],
      })
      const keys = '--instrument-key /programs/hm-15.pem --key /network/utility/admin.key.json'
      const rawData = `@${at('programs/retired.json.data/raw-data')}`
      const { json } = await run(`measure run house-15 2.0.0 ${rawData} --counter 2 ${keys} --out /2.json`)
      // With the stored value, the amount would be 10.24.
      expect(json.result).toMatchObject({ finding: { amounts: [{ amount: '10.23' }] } })
    })
  },
)
