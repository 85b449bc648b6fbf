import { afterEach, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { FILE_JSON, refuseCostly } from '../../src/base/file-json.ts'
import { isTooDeep, VALUE_DEPTH_MAX } from '../../src/base/json-limits.ts'
import { parseArguments } from '../../src/cli/options/arguments.ts'
import { encodeBytes, jsonOf } from '../../src/client/calls/transaction.ts'
import { readContent } from '../../src/client/reads/transaction-content.ts'
import { askReplica } from '../../src/client/transport/ask.ts'
import { readJson } from '../../src/client/transport/requests.ts'
import { chargeItRecord } from '../../src/metrology/formats/containers/charge-it.ts'
import { isSameJson } from '../../src/protocol/codec/same-json.ts'
import { isTooDenseForLinks } from '../../src/protocol/codec/view-links-density.ts'

/** Short JSON can have more levels than the stack holds. Each reader counts them, so no result depends on its size. */

const SHAPES = {
  arrays: (levels: number) => `${'['.repeat(levels)}null${']'.repeat(levels)}`,
  // V8 serializes these recursively, unlike arrays.
  'objects with numeric names': (levels: number) => `${'{"0":'.repeat(levels)}null${'}'.repeat(levels)}`,
}

afterEach(() => vi.unstubAllGlobals())

describe.each(Object.entries(SHAPES))('nested %s', (_, textOf) => {
  const parsed = (levels: number) => JSON.parse(textOf(levels))
  const TOO_DEEP = [VALUE_DEPTH_MAX + 1, 10_000]
  const withCode = (code: string) => expect.objectContaining({ code })

  it('are limited in the arguments of a call', () => {
    expect(jsonOf(parsed(VALUE_DEPTH_MAX))).toBe(textOf(VALUE_DEPTH_MAX))
    for (const levels of TOO_DEEP) expect(() => jsonOf(parsed(levels))).toThrow(withCode('client/bad-arguments'))
  })

  it('are limited on the command line', () => {
    const read = (levels: number) => () => parseArguments(`{"a":${textOf(levels - 1)}}`, 'args')
    expect(read(VALUE_DEPTH_MAX)).not.toThrow()
    for (const levels of TOO_DEEP) expect(read(levels)).toThrow(withCode('cli/bad-arguments'))
  })

  it('are limited in a chargeIT snapshot', () => {
    const read = (levels: number) => chargeItRecord({ additionalValues: [], meterInfo: parsed(levels - 1) })
    expect(read(VALUE_DEPTH_MAX)).toMatchObject([{ format: 'bsm' }])
    for (const levels of TOO_DEEP)
      expect(read(levels)).toEqual([{ problem: 'a signed value of chargeIT is nested too deeply' }])
  })

  it("are limited in a short file, and in a peer's view links", () => {
    const read = (levels: number) => () => refuseCostly(textOf(levels), FILE_JSON, 'the file')
    expect(read(VALUE_DEPTH_MAX)).not.toThrow()
    for (const levels of TOO_DEEP) {
      expect(read(levels)).toThrow('the file has more than 1024 levels of JSON')
      expect(isTooDenseForLinks(Buffer.from(textOf(levels)))).toBe(true)
    }
  })

  it("are limited in a replica's answer", async () => {
    const ask = (levels: number) => {
      vi.stubGlobal('fetch', async () => new Response(textOf(levels)))
      return askReplica('http://127.0.0.1:1', '/v1/status')
    }
    expect(isTooDeep(await ask(VALUE_DEPTH_MAX))).toBe(false)
    expect(() => readJson(textOf(VALUE_DEPTH_MAX))).not.toThrow()
    for (const levels of TOO_DEEP) expect(() => readJson(textOf(levels))).toThrow(withCode('client/unproven'))
    for (const levels of TOO_DEEP) await expect(ask(levels)).rejects.toMatchObject({ code: 'client/unexpected-answer' })
  })

  it('are compared up to the limit, and equal nothing beyond it', () => {
    const isSame = (levels: number) => isSameJson({ a: 1, b: parsed(levels - 1) }, { b: parsed(levels - 1), a: 1 })
    expect([VALUE_DEPTH_MAX, ...TOO_DEEP].map(isSame)).toEqual([true, false, false])
  })

  it('in a transaction are given as bytes beyond the limit', () => {
    const context = { networkId: new Uint8Array(32), sha256: nativeSuite.sha256 }
    const call = { contract: 'logbook', method: 'append', validUntilMs: 1 }
    const contentOf = (levels: number) => {
      const { id, bytes } = encodeBytes(
        context,
        { organization: 'nmi', client: 'c' },
        call,
        Buffer.from(textOf(levels)),
      )
      return readContent(context, id, { transaction: Buffer.from(bytes).toString('base64') })
    }
    expect(contentOf(VALUE_DEPTH_MAX).rawArgs).toBeUndefined()
    const { args, rawArgs } = contentOf(VALUE_DEPTH_MAX + 1)
    expect([args, Buffer.from(rawArgs).toString()]).toEqual([null, textOf(VALUE_DEPTH_MAX + 1)])
  })
})

it('circular arguments are refused, unless toJSON hides the circle', () => {
  const circular: Record<string, unknown> = { note: null }
  circular.self = circular
  expect(() => jsonOf(circular)).toThrow('the arguments are circular')
  expect(jsonOf({ circular, toJSON: () => [null] })).toBe('[null]')
})
