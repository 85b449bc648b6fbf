import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { resume } from '../resume.ts'
import { etalon, fixtureCopies, jsonOf } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()

describe.each(releasesSince('f575f63'))('the recalled type of %s', (release) => {
  const at = copy(release)

  it.each([
    ['recalled-1', 'suspended', 1],
    ['recalled-2', 'active', 0],
  ])('has a proof that still shows %s as %s', async (id, status, exit) => {
    // The release answered for the time of its check, which the proof does not cover. It does cover its last event.
    const { timeMs } = (await etalon(at, `verify /recall/${id}.json G`)).json.value.history.at(-1)
    const checked = await etalon(at, `meter check /recall/${id}.json --at ${new Date(timeMs).toISOString()} G`)
    expect(checked).toMatchObject({ exit, json: { ...jsonOf(at(`printed/${id}.json`)), timeMs, status } })
  })

  // Each release recorded it under another version of pki.
  it('keeps its instruments on the resumed network, where only the NMI can lift its reserved suspension', async () => {
    await resume(at, 'network', async (_, [url]) => {
      const run = async (line: string) => (await etalon(at, `${line} --url ${url} G`)).json
      const listed = await run('meter list --approval T-1')
      // The archives registered four more meters of that type after this was printed.
      const printed = jsonOf(at('printed/recall-list.json'))
      expect(listed).toMatchObject({ ...printed, withoutApproval: Number(printed.withoutApproval) + 4 })
      expect(listed).toMatchObject({
        typeApproval: { status: 'withdrawn' },
        instruments: [
          { instrument: 'recalled-1', status: 'suspended' },
          { instrument: 'recalled-2', status: 'active' },
        ],
      })
      const lift = (organization: string) =>
        run(`meter resume recalled-1 --key /network/${organization}/admin.key.json`)
      expect(await lift('notified')).toMatchObject({ status: 'refused', code: 'pki/suspension-reserved' })
      expect(await lift('nmi')).toMatchObject({
        status: 'done',
        events: expect.arrayContaining([expect.objectContaining({ name: 'pki/resumed' })]),
      })
    })
  })
})
