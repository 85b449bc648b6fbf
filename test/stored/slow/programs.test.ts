import { appendFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/releases.mjs'
import { etalon, fixtureCopies, jsonOf } from '../support.js'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()

describe.each(releasesSince('5a07349'))('the attested results of %s', (release) => {
  const at = copy(release)

  it.each([
    ['heat', '10.23'],
    ['fare', '24.17'],
  ])('verify, and are recomputed offline from their saved files: %s', async (name, amount) => {
    const receipt = `/programs/${name}.json`
    const verified = await etalon(at, `verify ${receipt} G`)
    expect(verified).toMatchObject({ exit: 0, json: { ...jsonOf(at(`printed/attested-${name}.json`)), valid: true } })
    const { exit, json } = await etalon(at, `measure reevaluate ${receipt} G`)
    expect([exit, json]).toMatchObject([0, jsonOf(at(`printed/recomputed-${name}.json`))])
    expect(json).toMatchObject({ same: true, again: { amounts: [{ amount }] }, attestation: { attesters: [{}, {}] } })

    appendFileSync(at(`programs/${name}.json.data/raw-data`), '\n')
    expect((await etalon(at, `measure reevaluate ${receipt} G`)).json).toMatchObject({
      error: { code: 'measure/input-differs' },
    })
  })
})
