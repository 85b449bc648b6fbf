import { describe, expect, it } from 'vitest'
import { unpack } from '../../../src/apps/gateway/unpack.ts'
import { isProblem } from '../../../src/metrology/formats/frozen/problem.ts'
import { COSTLY_MESSAGES } from './costly-messages.ts'
import { newMeter, reading } from './support.ts'

const record = reading(newMeter(), 1)
const deep = `${'['.repeat(40_000)}"message"${']'.repeat(40_000)}`
const TOO_DEEP = expect.stringMatching(/has more than 1024 levels of JSON$/)

const outcomesOf = (text: string, source = 'test'): readonly string[] =>
  unpack({ source, receivedMs: 0, text }).map(({ read }) => (isProblem(read) ? read.problem : 'read'))

describe('a delivery that is too costly to read', () => {
  it.each([
    ['empty objects', /more than \d+ values of JSON$/],
    ['XML references', /more than 524288 references$/],
    ['a long key', /repeated for each record, have more than 8388608 characters$/],
  ])('is set aside with the limit that it exceeds: %s', (name, problem) => {
    expect(outcomesOf(COSTLY_MESSAGES[name]?.() ?? '')).toEqual([expect.stringMatching(problem)])
  })

  it.each([
    ['by itself', deep],
    ['in a string', JSON.stringify({ note: deep })],
    ['as signed data', JSON.stringify({ signedMeterData: deep })],
    ['in base64', Buffer.from(deep).toString('base64')],
    ['in XML', `<a>${deep}</a>`],
    ['beside a record of `etalon meter sign`', `[${JSON.stringify({ format: 'ocmf', message: record })},${deep}]`],
  ])('is set aside if it has deep JSON %s', (_, text) => {
    expect(outcomesOf(text)).toEqual([TOO_DEEP])
  })

  it('keeps the records on its other lines', () => {
    expect(outcomesOf([record, deep, record].join('\n'))).toEqual(['read', 'read', TOO_DEEP])
    const line = JSON.stringify({ format: 'ocmf', message: record })
    expect(outcomesOf([line, deep, line].join('\n'))).toEqual(['read', TOO_DEEP, 'read'])
  })

  it('is set aside as a whole if a long topic would be stored with each of many records', () => {
    const text = `${record}\n`.repeat(200)
    expect(outcomesOf(text, 't'.repeat(65_000))).toEqual([expect.stringContaining('repeated for each record')])
    expect(outcomesOf(text, 't'.repeat(1_000))).toEqual(Array(200).fill('read'))
  })
})

it('a record is found beside many unsigned values', () => {
  const samples = Array(50_000).fill({ value: 1, unit: 'Wh' })
  expect(outcomesOf(JSON.stringify({ samples, signedMeterData: record }))).toEqual(['read'])
})

it('a complete message is read between lines that are cut off', () => {
  const [cut, whole] = ['["OCMF|",', JSON.stringify([record])]
  const damaged = (line: number) => expect.stringMatching(`^line ${line} begins a message`)
  expect(outcomesOf([cut, cut, whole, cut].join('\n'))).toEqual([damaged(1), damaged(2), 'read', damaged(4)])
})
