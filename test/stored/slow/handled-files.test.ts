import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { RELEASES } from '../../../scripts/release/releases.mjs'
import { canonicalText } from '../../../src/protocol/codec/genesis.ts'
import { inProcess } from '../../cli/support.ts'
import { isLong } from '../../support/search.ts'
import { etalon, fixtureCopies, jsonOf, textOf } from '../support.ts'

/** Files of the releases after other programs or people have handled them. */

const copy = fixtureCopies()

/** These files have the same format as those of 63e3b76, so only the campaigns open them. */
const OPENED = RELEASES.filter(
  (release) => isLong || !['7129efe', '5a07349', '7b6623d', '86d0d8d', 'f575f63'].includes(release),
)

describe.each(OPENED)('the files of %s', (release) => {
  const at = copy(release)
  const sorted = (path: string): string => canonicalText(jsonOf(at(path)))
  const check = (command: string, text: string) => {
    writeFileSync(at('handled.json'), text)
    return etalon(at, `${command} /handled.json G`)
  }

  it.each(readdirSync(at('receipts')))('still verify after their JSON keys are sorted: receipt %s', async (name) => {
    const { json } = await etalon(at, `verify /receipts/${name} G`)
    expect((await check('verify', sorted(`receipts/${name}`))).json).toEqual({
      ...json,
      valid: true,
      reformatted: true,
    })
  })

  it.each([
    ['verify', 'meter.proof.json'],
    ['verify', 'absent.proof.json'],
    ['meter check-record --proof /files/meter.proof.json', 'batch-record.json'],
    ['log verify-export', 'log-export.json'],
  ])('still verify after their JSON keys are sorted: %s %s', async (command, name) => {
    const { json } = await etalon(at, `${command} /files/${name} G`)
    expect(await check(command, sorted(`files/${name}`))).toMatchObject({ exit: 0, json })
  })

  it('still verify after their JSON keys are sorted: an export of blocks', async () => {
    await etalon(at, 'export --data /network/nmi/data G --out /blocks.jsonl')
    const { json } = await etalon(at, 'export verify /blocks.jsonl G')
    const lines = textOf(at('blocks.jsonl')).trim().split('\n')
    const text = lines.map((line) => canonicalText(JSON.parse(line))).join('\n')
    expect(await check('verify', text)).toMatchObject({ exit: 0, json: { ...json, kind: 'block-export' } })
  })

  it.each(['receipts/pki.json', 'files/meter.proof.json'])(
    'fail to verify if, besides sorting the JSON keys, a key is added or duplicated or a value changes type: %s',
    async (path) => {
      const text = sorted(path)
      const changes = [
        text.replace(/"view":(\d+)/, '"view":"$1"'),
        text.replace('"signatures":', '"note":null,"signatures":'),
        text.replace('"signatures":', '"__proto__":{},"signatures":'),
        text.replace('"signatures":', '"signatures":[],"signatures":'),
        text.replace('"format":', '"format":"other","format":'),
      ]
      for (const changed of changes) expect((await check('verify', changed)).exit).toBe(1)
    },
  )

  describe('as input to `etalon meter extract`', () => {
    const lines = textOf(at('files/records.jsonl')).trim().split('\n')
    const whole = lines.join('\n')
    const extract = (records: string, options = '') => {
      writeFileSync(at('batch'), records)
      const given = '--instrument meter-77 --receipt /receipts/pki-batch.json --proof /files/meter.proof.json'
      const words = `meter extract /batch 1 ${given} --genesis /network/genesis.json --out /out.json ${options}`
      return inProcess(
        ...words
          .trim()
          .split(' ')
          .map((word) => (word.startsWith('/') ? at(word) : word)),
      )
    }

    it.each([
      ['at least one of its records differs', whole.replace('"message":"43"', '"message":"44"'), ''],
      ['it has 2 records, but 3 were anchored', lines.slice(0, 2).join('\n'), ''],
      ['a batch of meter-77, not of meter-78', whole, '--instrument meter-78'],
      ['the receipt does not belong to a batch', whole, '--receipt /receipts/pki.json'],
      ['does not contain the keys of meter-77', whole, '--proof /files/absent.proof.json'],
    ])(
      'are rejected if they do not match each other, and nothing is written: %s',
      async (problem, records, options) => {
        expect(await extract(records, options)).toMatchObject({ exit: 1, stderr: expect.stringContaining(problem) })
        expect(existsSync(at('out.json'))).toBe(false)
      },
    )

    it('are accepted even if the records have CRLF line endings', async () => {
      expect((await extract(lines.join('\r\n'))).exit).toBe(0)
      expect((await etalon(at, 'meter check-record /out.json G')).json).toMatchObject({ valid: true, index: 1 })
    })
  })
})
