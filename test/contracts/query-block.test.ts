import { describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS, type Contract, defineContract, TestNetwork } from '../../src/contracts/index.ts'
import { built, handWritten } from '../support/built-code.ts'
import { Chain, genesisOf } from './support.ts'

const trusted = defineContract({
  name: 'probe',
  methods: { call: { handler: () => null } },
  queries: {
    ask: { handler: async (ctx) => ctx.list('', 1).then(() => ({ height: ctx.height, timeMs: ctx.timeMs })) },
    copy: { handler: (ctx) => ({ ...ctx }).height },
  },
})
const deployed = await built(`export default defineContract({
  name: 'probe',
  methods: { call: { handler: () => null } },
  queries: {
    ask: { handler: async (ctx) => ctx.list('', 1).then(() => ({ height: ctx.height, timeMs: ctx.timeMs })) },
    who: { handler: (ctx) => ctx.caller },
  },
})`)

describe('a query', () => {
  it('sees the genesis height and time before the first block', async () => {
    const network = new TestNetwork([trusted], { timeMs: 5_000 })
    expect(await network.query('probe', 'ask')).toEqual({ height: 0, timeMs: 5_000 })
  })

  it.each<[string, Contract | string]>([
    ['a trusted module', trusted],
    ['deployed code', deployed],
  ])('in %s sees the height and time of the block that was latest when the query started', async (_, contract) => {
    const network = new TestNetwork([contract])
    network.advance(1_000)
    const { height, timeMs } = network.submit('maker', 'probe', 'call', {})
    network.advance(1_000)
    const running = network.query('probe', 'ask')
    network.submit('maker', 'probe', 'call', {})
    expect(await running).toEqual({ height, timeMs })
    expect(await network.query('probe', 'ask')).toEqual({ height: height + 1, timeMs: timeMs + 1_000 })
  })

  it('has no caller', async () => {
    await expect(new TestNetwork([deployed]).query('probe', 'who')).rejects.toThrow('only a method has a caller')
  })

  it.each(['height', 'timeMs'])(
    'cannot read %s through the host call that code built with release 0.6.0 uses, which is available only to methods',
    async (fact) => {
      const network = new TestNetwork([handWritten(`return '["done",' + host('["fact","${fact}"]') + ']'`)])
      expect(network.submit('maker', 'probe', 'call', {}).status).toBe('done')
      await expect(network.query('probe', 'ask')).rejects.toThrow('only a method has a caller and a block')
    },
  )

  it('faults if it reads the time and no block time is available', async () => {
    const genesis = genesisOf()
    const { runtime } = new Chain([...BUILT_IN_CONTRACTS, trusted], {
      ...genesis,
      contracts: { ...genesis.contracts, probe: trusted.version },
    })
    const ask = (query: string) => runtime.query('probe', query, {}, { get: () => undefined, list: async () => [] }, 0)
    expect(await ask('ask')).toMatchObject({ code: 'runtime/contract-fault' })
    expect(await ask('copy')).toEqual({ ok: true, value: 0 })
  })
})
