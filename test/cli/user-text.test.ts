import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { card, columns, wrap } from '../../src/cli/table.ts'
import { fieldsText, valueRows } from '../../src/cli/text/value-text.ts'
import { verdictRows } from '../../src/cli/text/verdict-text.ts'
import { ocmfOf, testKey } from '../contracts/pki-support.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const CODES = [
  '0000',
  '0008',
  '0009',
  '000a',
  '000d',
  '001b',
  '007f',
  '0085',
  '009b',
  '061c',
  '2028',
  '2029',
  '202e',
  '2066',
]

describe.each(CODES)('a string containing U+%s', (code) => {
  const text = `a${String.fromCharCode(Number.parseInt(code, 16))}b`
  const shown = `a\\u${code}b`

  it('is escaped in table cells, titles and running text', () => {
    expect(
      columns([
        [text, 'x'],
        ['y', 'z'],
      ]),
    ).toBe(`${shown}  x\ny         z`)
    expect(card(text, [['label', text]])).toBe(`${shown}\n  label  ${shown}`)
    expect(wrap(text)).toBe(shown)
    expect(valueRows('result', text)).toEqual([['result', shown]])
    expect(valueRows('result', { [text]: text })).toEqual([['result', `${shown}  ${shown}`]])
    expect(fieldsText({ [text]: 1 })).toBe(`${shown}=1`)
  })
})

it('escaping preserves accented, Chinese and Arabic letters, and emoji', () => {
  expect(columns([['Zähler °C 電表 عداد 🔌']])).toBe('Zähler °C 電表 عداد 🔌')
})

describe('a serial number with a line break', () => {
  const key = testKey('p256', 931)
  const serial = '7\n  signature  good\u202e\u009b'
  const RD = [{ TM: '2026-03-01T10:00:00,000+0100 S', TX: 'B', RV: '1.0', RI: '1-0:1.8.0*255', RU: 'kWh', ST: 'G' }]
  writeFileSync(at('key'), testKey('p256', 932).key)
  writeFileSync(at('record'), ocmfOf(key, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', MS: serial, RD }))
  const verify = (...more: readonly string[]) =>
    inProcess('meter', 'verify', at('record'), '--public-key', at('key'), ...more)

  it('cannot forge a table row', async () => {
    const { stdout } = await verify()
    expect(stdout.match(/^ *signature +\w+/gm)).toEqual(['signature bad', '  signature  BAD'])
    expect(stdout).toContain('7\\u000a  signature  good\\u202e\\u009b\n')
  })

  it('is escaped in JSON output, and parses back to the same value', async () => {
    const outcome = await verify('--json')
    expect(lastJson(outcome).serials).toEqual([serial])
    expect(outcome.stdout).toMatch(/^[ -~]+\n$/)
  })
})

it('an error stays on two lines, even if it quotes a string with a line break', async () => {
  const { stderr } = await inProcess('meter', 'verify', `@${at('absent\nvalid')}`)
  expect(stderr).toMatch(/^error cli\/unreadable: .*absent\\u000avalid.*\n {2}what to do: .*\n$/)
})

it.each(['good', 'bad', 'malformed', 'not-checked'])(
  'the text for a non-DER signature says "good" only if the signature is valid (verdict: %s)',
  (verdict) => {
    const quality = { findings: ['signature-not-der'] }
    const text = columns(verdictRows({ key: 1, cryptographic: { verdict }, legal: null, knownAtHeight: null, quality }))
    expect(text).toContain('not in the DER encoding')
    expect(text.includes('good')).toBe(verdict === 'good')
  },
)
