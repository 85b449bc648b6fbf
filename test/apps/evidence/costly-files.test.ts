import { describe, expect, it } from 'vitest'
import { parseLists } from '../../../src/apps/fuel/tank/json-levels.ts'
import { parseRecordFile } from '../../../src/apps/records/batch-record.ts'
import { toBase64, utf8 } from '../../../src/base/bytes.ts'
import { PROOF_JSON } from '../../../src/base/file-json.ts'
import { jsonExcess } from '../../../src/base/json-limits.ts'
import { EVENTS_MAX, OUTPUT_LENGTH_MAX } from '../../../src/contracts/engine/call.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { parseGenesis } from '../../../src/protocol/codec/genesis.ts'
import { isTooDenseForLinks } from '../../../src/protocol/codec/view-links-density.ts'

const deep = `${'['.repeat(40_000)}${']'.repeat(40_000)}`

describe('a file that is too costly to parse', () => {
  it.each([
    ['etalon-receipt-1', 'proof/too-large', 128],
    ['etalon-log-export-1', 'proof/too-large', 128],
    ['another', 'receipt/not-a-receipt', 1_024],
  ])('gets an error that names the limit: format %s', async (format, code, levels) => {
    const message = expect.stringContaining(`more than ${levels} levels of JSON`)
    await expect(verifyEvidence(`{"format":"${format}","a":${deep}}`)).rejects.toMatchObject({ code, message })
  })

  it.each<[string, (text: string) => unknown]>([
    ['a genesis', parseGenesis],
    ['a record of a batch', parseRecordFile],
    ['tank levels', (text) => parseLists(text, false)],
  ])('is rejected as %s', (_, read) => {
    expect(() => read(deep)).toThrow('more than 128 levels of JSON')
  })

  it('is rejected as view links', () => {
    expect(isTooDenseForLinks(utf8(deep))).toBe(true)
  })
})

it.each(['{}', '{"0":0}'])('the limits admit a receipt whose events consist of %s', (item) => {
  const data = `[${Array(Math.floor(OUTPUT_LENGTH_MAX / (item.length + 1)) - 1).fill(item)}]`
  const events = Array(EVENTS_MAX).fill(`{"data":${data},"encoded":"${toBase64(utf8(data))}"}`)
  expect(jsonExcess(`[${events}]`, PROOF_JSON)).toBeUndefined()
})
