import { readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { EtalonClient, OutcomeUnknownError } from '../../src/entries/client.ts'
import { BLOCKS, blockAt, GENESIS, LINKS, recorded } from '../support/recorded.ts'

/** Replicas return genuine responses that belong to a different request. */

const NOW_MS = Date.now()
const UNPROVEN = { code: 'client/unproven' }
const [PENDING] = readdirSync('test/fixtures/33160e8/home/etalon/pending')

const refusal = (code: string, status: number) => Response.json({ code, detail: code }, { status })

interface Replicas {
  readonly count?: number
  readonly oldest?: number
  /** Answers what is not about the status, a view or a block. */
  readonly answer?: () => Response
  readonly block?: (height: number) => unknown
}

/** Returns a client whose replicas all hold the recorded blocks, and answer alike. */
function clientOf({
  count = 1,
  oldest = 1,
  answer = () => refusal('transaction/unknown', 404),
  block = blockAt,
}: Replicas) {
  const fetch = async (url: string): Promise<Response> => {
    const { pathname, searchParams } = new URL(url)
    const [, , route, height] = pathname.split('/')
    if (route === 'status') return Response.json({ timeMs: Date.now(), oldest, finalized: BLOCKS.length })
    if (route === 'views') return Response.json({ links: LINKS.slice(Number(searchParams.get('after'))) })
    if (route !== 'blocks') return answer()
    return Number(height) < oldest ? refusal('block/pruned', 410) : Response.json(block(Number(height)))
  }
  const urls = Array.from({ length: count }, (_, i) => `http://replica-${i}.invalid`)
  return new EtalonClient({ genesis: GENESIS, urls, suite: nativeSuite, fetch })
}

const idAt = (height: number): string => blockAt(height).transactions[0]?.id ?? ''
const timeAt = (height: number): number => Date.parse(blockAt(height).time)

/** Returns a transaction that blocks from this time on could execute. */
const validFrom = (timeMs: number, id = 'a'.repeat(64)) => ({
  id,
  bytes: new Uint8Array(1),
  validUntilMs: timeMs + GENESIS.parameters.dedupWindowMs,
})

describe('a proven receipt', () => {
  const client = clientOf({ answer: () => new Response(recorded('receipts/logbook.json')) })

  it('is accepted only for the requested transaction', async () => {
    expect(await client.receipt(idAt(2))).toMatchObject({ height: 2 })
    await expect(client.receipt(idAt(3))).rejects.toMatchObject(UNPROVEN)
  })

  it('for another transaction makes a submission fail with OutcomeUnknownError', async () => {
    await expect(client.submitEncoded(validFrom(NOW_MS))).rejects.toBeInstanceOf(OutcomeUnknownError)
  })
})

describe('the client distrusts a claim that an expired transaction never ran', () => {
  it("if the replicas have pruned the start of the transaction's validity period", async () => {
    const client = clientOf({ count: 4, oldest: 20, answer: () => refusal('transaction/not-held', 410) })
    expect(await client.outcome(validFrom(timeAt(20) + 1))).toBeUndefined()
    // The pruned block 19 has the same time.
    await expect(client.outcome(validFrom(timeAt(20)))).rejects.toBeInstanceOf(OutcomeUnknownError)
  })

  it('if only one replica claims it, and the transaction actually ran in the first block of its validity period', async () => {
    const client = clientOf({})
    expect(await client.outcome(validFrom(timeAt(2)))).toBeUndefined()
    await expect(client.outcome(validFrom(timeAt(2), idAt(2)))).rejects.toBeInstanceOf(OutcomeUnknownError)
  })
})

it('the client reports an unknown outcome if a resent transaction is refused, since the first attempt may have arrived', async () => {
  const client = clientOf({ count: 4, answer: () => refusal('identity/unknown-member', 403) })
  await expect(client.submitEncoded(validFrom(NOW_MS))).rejects.toMatchObject({ code: 'identity/unknown-member' })
  await expect(client.outcome(validFrom(NOW_MS))).rejects.toBeInstanceOf(OutcomeUnknownError)
})

describe('a proven block', () => {
  it('is accepted only for the requested height', async () => {
    const client = clientOf({ block: () => blockAt(3) })
    expect(await client.block(3)).toEqual(blockAt(3))
    for (const height of [2, 4]) await expect(client.block(height)).rejects.toMatchObject(UNPROVEN)
  })

  it('is rejected if it comes with the receipts of another block', async () => {
    const { transactions, proof } = blockAt(3)
    const mixed = { ...blockAt(2), transactions, proof: { ...blockAt(2).proof, receipts: proof.receipts } }
    await expect(clientOf({ block: () => mixed }).block(2)).rejects.toThrow('its receipts do not match its header')
  })
})

it("the client accepts a transaction's content only if it matches the requested id", async () => {
  const { id, bytes } = JSON.parse(recorded(`home/etalon/pending/${PENDING}`))
  const client = clientOf({ answer: () => Response.json({ transaction: bytes }) })
  expect(await client.content(id)).toMatchObject({ contract: 'logbook', args: { payload: 'unanswered' } })
  await expect(client.content(idAt(2))).rejects.toMatchObject(UNPROVEN)
})
