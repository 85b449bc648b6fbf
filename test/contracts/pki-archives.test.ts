import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { hash, LifeChain } from './pki-life-chain.ts'

/** Archives and their closings in pki 2.2.0. */

const [NONE, FIRST, SECOND, OTHER_ID] = [hash('00'), hash('01'), hash('02'), hash('bb')]

function digestOf(previous: string, root: string, timeMs: number): string {
  const bytes = Buffer.from(previous + root + timeMs.toString(16).padStart(16, '0'), 'hex')
  return createHash('sha256').update('etalon/closing/1\0').update(bytes).digest('hex')
}

it('an archive accepts closings only in order and only once, and links their roots and times in a hash chain', async () => {
  const chain = new LifeChain()
  expect(chain.open(1).events).toEqual([{ name: 'pki/archive-opened', data: { organization: 'grid', archive: 1 } }])
  const openedMs = chain.timeMs
  expect(chain.close(1, SECOND, FIRST).code).toBe('pki/wrong-closing')
  const { value } = chain.close(1, NONE, FIRST)
  const first = digestOf(NONE, FIRST, chain.timeMs)
  expect(value).toEqual({ archive: 1, closing: 1, digest: first })
  for (const [closing, previous] of [
    [1, NONE],
    [2, NONE],
    [3, FIRST],
  ] as const) {
    expect(chain.close(closing, previous, SECOND).code).toBe('pki/wrong-closing')
  }
  expect(chain.close(2, FIRST, SECOND).events).toEqual([
    { name: 'pki/archive-closed', data: { organization: 'grid', archive: 1, closing: 2, root: SECOND } },
  ])
  const { height, timeMs } = chain
  const last = { closing: 2, root: SECOND, digest: digestOf(first, SECOND, timeMs), height, timeMs }
  expect(await chain.ask('pki.archives')).toMatchObject({ value: [{ archive: 1, ended: null, last }] })
  const stored = JSON.parse(new TextDecoder().decode(chain.state.get('pki/closings/grid/1/2')))
  expect(stored).toEqual({ organization: 'grid', archive: 1, openedMs, ...last })
})

it('an archive ends when the next one opens, and then accepts no more closings', async () => {
  const chain = new LifeChain()
  chain.open(1)
  chain.close(1, NONE, FIRST)
  expect([1, 3].map((archive) => chain.open(archive, OTHER_ID).code)).toEqual(Array(2).fill('pki/wrong-archive'))
  chain.open(2, OTHER_ID)
  const now = { height: chain.height, timeMs: chain.timeMs }
  expect(chain.close(2, FIRST, SECOND).code).toBe('pki/wrong-archive')
  const answers = await Promise.all(
    [1, 2, 3].map((archive) => chain.ask('pki.archive', { organization: 'grid', archive })),
  )
  expect(answers).toMatchObject([
    { value: { ended: now, last: { root: FIRST } } },
    { value: { opened: now, ended: null, last: null } },
    { value: null },
  ])
  expect(chain.close(1, NONE, SECOND, OTHER_ID).value).toMatchObject({ archive: 2, closing: 1 })
})

it('archives are kept separate for each organization, and are listed in pages', async () => {
  const chain = new LifeChain()
  chain.open(1)
  expect(chain.close(1, NONE, FIRST, hash('aa'), 'rival').code).toBe('pki/wrong-archive')
  chain.open(1, hash('aa'), 'rival')
  chain.close(1, NONE, FIRST, hash('aa'), 'rival')
  expect(await chain.ask('pki.archives', { limit: 1 })).toMatchObject({ value: [{ organization: 'grid', last: null }] })
  const rest = await chain.ask('pki.archives', { after: 'grid' })
  expect(rest).toMatchObject({ value: [{ organization: 'rival', last: { closing: 1 } }] })
})
