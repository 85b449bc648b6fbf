import { describe, expect, it } from 'vitest'
import type { PkiQueries } from '../../src/contracts/generated/calls.ts'
import { canonicalBytes } from '../../src/contracts/index.ts'
import { SCANNED_INSTRUMENTS_MAX } from '../../src/contracts/pki/approvals/by-approval.ts'
import { RecallChain } from './pki-recall-chain.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

/** The instruments of a type approval in pki 2.3.0. */

const approval = 'DE/1'
const linked = ({ events }: Result) => events.filter(({ name }) => name === 'pki/approval-linked').map((it) => it.data)

/** Returns a chain that has switched to 2.3.0, with the instruments `old-1` and `old-2` from before. */
function switched(): RecallChain {
  const chain = new RecallChain('2.2.0')
  chain.approveType(approval)
  for (const i of [1, 2]) chain.enliven(`old-${i}`, testKey('p256', 910 + i), { approval, serial: `S-${i}` })
  chain.switchTo('2.3.0')
  return chain
}

async function pagesOf(chain: RecallChain, limit?: number) {
  const pages: ReturnType<PkiQueries['byApproval']>[] = []
  for (let after: string | null | undefined; after !== null; after = pages.at(-1)?.next) {
    const answer = await chain.ask('pki.byApproval', JSON.parse(JSON.stringify({ approval, limit, after })))
    if (!answer.ok) throw new Error(answer.code)
    pages.push(answer.value as ReturnType<PkiQueries['byApproval']>)
  }
  return pages
}

describe('pki/approval-linked', () => {
  it('is emitted at registration, if the instrument names an approval', () => {
    const chain = switched()
    expect(linked(chain.register('new', testKey('p256', 913), { approval }))).toEqual([{ instrument: 'new', approval }])
    expect(linked(chain.endorse('new', 'body'))).toEqual([])
    expect(linked(chain.register('plain', testKey('p256', 914)))).toEqual([])
  })

  it("is emitted once, at an older instrument's next event", () => {
    const chain = switched()
    expect(linked(chain.suspend('old-1'))).toEqual([{ instrument: 'old-1', approval }])
    const exchange = chain.life('exchange', 'maker', { instrument: 'old-1', successor: 'old-2', sinceMs: chain.timeMs })
    expect(linked(exchange)).toEqual([{ instrument: 'old-2', approval }])
  })
})

describe('byApproval', () => {
  it('lists older instruments with their operator, status and end of verification', async () => {
    const chain = switched()
    chain.withdrawType(approval)
    chain.life('setVerification', 'body', { instrument: 'old-2', untilMs: 4e12 })
    chain.life('transfer', 'maker', { instrument: 'old-2' })
    chain.suspend('old-2')
    const instruments = [
      { instrument: 'old-1', serial: 'S-1', operator: 'maker', status: 'active', verifiedUntilMs: null },
      { instrument: 'old-2', serial: 'S-2', operator: 'grid', status: 'suspended', verifiedUntilMs: 4e12 },
    ]
    expect(await pagesOf(chain)).toEqual([{ instruments, withoutApproval: 1, next: null }])
  })

  it.each([undefined, 1])('examines each instrument once, in bounded pages with the limit %s', async (limit) => {
    const chain = switched()
    const [record, count] = [chain.stored(), 2 * SCANNED_INSTRUMENTS_MAX]
    const kinds = [{}, { type: 'other' }, { organization: 'rival' }, { approval: 'DE/2' }]
    for (let i = 0; i < count; i++) {
      const value = canonicalBytes({ ...record, instrument: `a-${i}`, ...kinds[i % kinds.length] })
      chain.state.apply([{ key: `pki/instruments/a-${i}`, value }])
    }
    const pages = await pagesOf(chain, limit)
    expect(pages.map((it) => it.instruments.length)).toEqual(limit === 1 ? [0, 0, 1, 1, 0] : [0, 0, 2])
    expect(pages.reduce((sum, it) => sum + it.withoutApproval, 0)).toBe(count / kinds.length + 1)
  })

  it('returns 20,000 instruments in three pages from 2.4.0 on', async () => {
    const chain = switched()
    chain.switchTo('2.4.0')
    const record = chain.stored()
    const ids = Array.from({ length: 20_000 }, (_, i) => `a-${String(i).padStart(5, '0')}`)
    for (const instrument of ids) {
      const value = canonicalBytes({ ...record, instrument, approval, serial: `1ESY11${instrument}` })
      chain.state.apply([{ key: `pki/instruments/${instrument}`, value }])
    }
    const pages = await pagesOf(chain)
    expect(pages.length).toBe(3)
    expect(pages.flatMap((it) => it.instruments.map(({ instrument }) => instrument))).toEqual([
      ...ids,
      'old-1',
      'old-2',
    ])
    expect((await pagesOf(chain, 9_000)).map((it) => it.instruments.length)).toEqual([9_000, 9_000, 2_002])
  })
})
