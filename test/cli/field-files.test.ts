import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { testKey } from '../contracts/pki-support.ts'
import { spkiOf } from '../support/field-files.ts'
import { inProcess, temporaryFolder } from './support.ts'

/** `etalon meter verify` reads files of records and keys as other programs save them. */

const at = temporaryFolder()
const key = testKey('p256', 931)
const spki = spkiOf(key)
const payload = JSON.stringify({ FV: '1.0', GI: 'Zähler', PG: 'T1', RD: [] }, undefined, 1)
const record = `OCMF|${payload}|${JSON.stringify({ SE: 'base64', SD: key.sign(payload) })}\n`

function verify(name: string, file: string | Buffer, publicKey: string | Buffer = spki) {
  writeFileSync(at(name), file)
  writeFileSync(at(`${name}.key`), publicKey)
  return inProcess('meter', 'verify', at(name), '--public-key', at(`${name}.key`))
}

describe('record and key files saved by other programs', () => {
  it.each<[string, string | Buffer, string | Buffer]>([
    ['utf-16', Buffer.from(record, 'utf16le'), Buffer.from(`\uFEFF${spki}\r\n`, 'utf16le')],
    ['windows-1252', Buffer.from(record, 'latin1'), Buffer.from(`Schlüssel: ${spki}`, 'latin1')],
    ['base64', Buffer.from(record).toString('base64'), Buffer.from(spki).toString('base64')],
    ['colons', record, spki.replaceAll(/..(?!$)/g, '$&:')],
    ['binary-point', record, Buffer.from(key.compressed, 'hex')],
  ])('pass verification despite their encoding: %s', async (name, file, publicKey) => {
    const { exit, stdout, stderr } = await verify(name, file, publicKey)
    expect([exit, stdout, stderr]).toEqual([0, expect.stringMatching(/^signature good/), ''])
  })

  it.each([
    ['CR LF line breaks', '\r\n'],
    ['trailing whitespace', ' \n'],
    ['no-break spaces', '\n\u00a0'],
  ])('fail verification with a hint at the cause if an editor introduced %s', async (trace, lineBreak) => {
    const { exit, stdout, stderr } = await verify(trace, record.replace('\n', lineBreak))
    expect([exit, stdout]).toEqual([1, expect.stringMatching(/^signature bad/)])
    expect(stderr).toContain(`has ${trace}`)
  })

  it('are reported as empty if they have no content', async () => {
    expect(await verify('empty', '')).toMatchObject({ exit: 1, stderr: expect.stringContaining('is empty') })
  })
})
