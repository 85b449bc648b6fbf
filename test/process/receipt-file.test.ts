import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { LightClient, parseGenesis } from '../../src/entries/client.ts'
import { jsonMutations } from '../support/json-mutations.ts'
import { RealNetwork } from '../support/real-network.ts'
import { shortOrLong } from '../support/search.ts'

let folder: string
let light: LightClient

/** Only two files leave the network, which is deleted before the verification. */
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-receipt-'))
  const nodes = await RealNetwork.start(4)
  let failed = true
  try {
    const entry = { category: 'calibration', subject: 'meter-1 °C', payload: '21.5' }
    const done = await nodes.client(0).submit('logbook', 'append', entry)
    expect(done.status).toBe('done')
    writeFileSync(join(folder, 'done.json'), done.file)
    const refused = await nodes.client(1).submit('logbook', 'append', { ...entry, payloadHash: '00'.repeat(32) })
    expect(refused).toMatchObject({ status: 'refused', code: 'logbook/hash-mismatch' })
    writeFileSync(join(folder, 'refused.json'), refused.file)
    writeFileSync(join(folder, 'genesis.json'), readFileSync(nodes.genesisPath))
    failed = false
  } finally {
    await nodes.close(failed)
  }
  light = new LightClient(parseGenesis(readFileSync(join(folder, 'genesis.json'), 'utf8')), nativeSuite)
})

afterAll(() => rmSync(folder, { recursive: true, force: true }))

const verifies = (bytes: Uint8Array): boolean => 'proven' in light.readReceipt(Buffer.from(bytes).toString('utf8'))

describe.each(['done', 'refused'])('a receipt file with the status "%s"', (status) => {
  const read = (): Buffer => readFileSync(join(folder, `${status}.json`))

  it('verifies offline against the genesis file alone', () => {
    expect(light.readReceipt(read().toString('utf8'))).toMatchObject({ proven: { receipt: { status } } })
  })

  it('also verifies with the browser crypto suite', () => {
    const genesis = parseGenesis(readFileSync(join(folder, 'genesis.json'), 'utf8'))
    expect(new LightClient(genesis).readReceipt(read().toString('utf8'))).toHaveProperty('proven')
  })

  it('does not verify after a bit flip in any byte', () => {
    const file = read()
    for (let at = 0; at < file.length; at++) {
      for (const bit of shortOrLong([0], [0, 1, 5])) {
        const flipped = Buffer.from(file)
        flipped[at] = (file[at] ?? 0) ^ (1 << bit)
        if (verifies(flipped)) expect.fail(`bit ${bit} of byte ${at} makes no difference`)
      }
    }
  })

  it('does not verify when it is truncated, or has anything but white space before or after it', () => {
    const file = read()
    // The last byte is a line break.
    for (let length = 0; length < file.length - 1; length++) {
      if (verifies(file.subarray(0, length))) expect.fail(`${length} of ${file.length} bytes verify`)
    }
    for (let byte = 0; byte < 256; byte++) {
      const isSpace = [0x20, 0x09, 0x0a, 0x0d].includes(byte)
      expect(verifies(Buffer.concat([file, Buffer.of(byte)])), `byte ${byte} behind`).toBe(isSpace)
      expect(verifies(Buffer.concat([Buffer.of(byte), file])), `byte ${byte} before`).toBe(isSpace)
    }
    expect(verifies(Buffer.concat([file, file]))).toBe(false)
  })

  it('does not verify if a space is inserted at the start of any of its strings', () => {
    const text = read().toString('utf8')
    const values = text.matchAll(/"(?:[^"\\]|\\.)*"/g)
    for (const { index } of values) {
      if (verifies(Buffer.from(`${text.slice(0, index + 1)} ${text.slice(index + 1)}`))) expect.fail(`at ${index}`)
    }
  })

  it('is marked as reformatted if its white space differs from the canonical form', () => {
    const text = read().toString('utf8')
    const proven = light.readReceipt(text)
    expect(proven).toMatchObject({ isReformatted: false })
    const document = JSON.parse(text) as unknown
    const others = [
      text.trimEnd(),
      text.replaceAll('\n', '\r\n'),
      JSON.stringify(document),
      JSON.stringify(document, undefined, 4),
    ]
    for (const other of others) expect(light.readReceipt(other)).toEqual({ ...proven, isReformatted: true })
  })

  it('does not verify after any value is changed, except when surplus signatures are removed', () => {
    const document = JSON.parse(read().toString('utf8')) as unknown
    for (const [change, changed] of jsonMutations(document)) {
      const isHarmless = /signatures without \d+$/.test(change)
      if (!isHarmless && verifies(Buffer.from(JSON.stringify(changed)))) expect.fail(change)
    }
    const { proof } = document as { proof: object }
    expect(verifies(Buffer.from(JSON.stringify({ ...(document as object), proof: { ...proof, views: [] } })))).toBe(
      false,
    )
  })

  it('is marked as reformatted if its JSON keys are reordered, and does not verify if a key is added', () => {
    const document: unknown = JSON.parse(read().toString('utf8'))
    const variants = reordered(document)
    expect(variants.length).toBeGreaterThan(5)
    for (const variant of variants) {
      expect(light.readReceipt(`${JSON.stringify(variant, undefined, 2)}\n`)).toEqual({
        ...light.readReceipt(read().toString('utf8')),
        isReformatted: true,
      })
    }
    const more = { ...(document as object), note: 'checked' }
    expect(verifies(Buffer.from(`${JSON.stringify(more, undefined, 2)}\n`))).toBe(false)
  })
})

it("a receipt file does not verify against another network's genesis", () => {
  const genesis = parseGenesis(readFileSync(join(folder, 'genesis.json'), 'utf8'))
  const other = new LightClient({ ...genesis, createdMs: genesis.createdMs + 1 }, nativeSuite)
  expect(other.readReceipt(readFileSync(join(folder, 'done.json'), 'utf8'))).toHaveProperty('problem')
})

/** Returns one copy of the document for each object with at least two keys, with the keys of that object reversed. */
function reordered(value: unknown): unknown[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, i) => reordered(item).map((changed) => value.with(i, changed)))
  }
  if (value === null || typeof value !== 'object') return []
  const entries = Object.entries(value)
  const inside = entries.flatMap(([key, field]) => reordered(field).map((changed) => ({ ...value, [key]: changed })))
  return entries.length < 2 ? inside : [Object.fromEntries(entries.toReversed()), ...inside]
}
