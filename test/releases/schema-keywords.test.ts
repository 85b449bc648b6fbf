import { expect, it } from 'vitest'
import { defineContract, Name, refine, Type } from '../../src/contracts/index.ts'
import { genesisOf, MemoryState, transaction } from '../contracts/support.ts'
import { type Build, loadBuild, THIS_BUILD } from '../history/build.ts'
import { releaseFolder } from './builds.ts'

/** The changelog's upgrade step for a module with other keywords lets its ledger replay. */

/** The last release that enforced them. */
const RELEASE = '63e3b76'

const lots = (cents, meters) =>
  defineContract({
    name: 'lots',
    methods: {
      pay: {
        roles: ['nmi'],
        args: { cents, meters },
        handler: (ctx, args) => void ctx.state.set(`paid/${args.cents}`, args.meters),
      },
    },
  })

const CENTS = { minimum: 0, maximum: 1_000 }
const before = lots(Type.Integer({ ...CENTS, multipleOf: 100 }), Type.Array(Name, { maxItems: 3, uniqueItems: true }))
const after = lots(
  refine(Type.Integer(CENTS), (it) => it % 100 === 0),
  refine(Type.Array(Name, { maxItems: 3 }), (it) => new Set(it).size === it.length),
)

/** A faulty replica can order calls that an honest one rejects, so a ledger may hold their receipts. */
const BLOCK = ['ptb', 'maker'].flatMap((from) =>
  [100, 101, 1_001].flatMap((cents) =>
    [
      ['a', 'b'],
      ['a', 'a'],
      ['A', 'A'],
    ].map((meters) => transaction('lots.pay', { from, args: { cents, meters } })),
  ),
)

function execute({ BUILT_IN_CONTRACTS, createRuntime, suite }: Build, module) {
  const runtime = createRuntime({ contracts: [...BUILT_IN_CONTRACTS, module], suite, genesis: genesisOf() })
  const state = new MemoryState()
  state.apply(runtime.genesisState())
  const { receipts, changes } = runtime.execute({ height: 1, timeMs: 2_000 }, BLOCK, state)
  return { hash: runtime.contractSetHash, receipts, changes }
}

it('a module that moves its keywords into refine has the hash, receipts and state that the release computed', async () => {
  const released = execute(await loadBuild(releaseFolder(RELEASE)), before)
  expect(new Set(released.receipts.map(({ code }) => code))).toEqual(
    new Set(['', 'runtime/invalid-arguments', 'identity/not-authorized']),
  )
  expect(() => execute(THIS_BUILD, before)).toThrow('the keyword multipleOf is not supported')
  expect(execute(THIS_BUILD, after)).toEqual(released)
})
