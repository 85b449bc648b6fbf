import { expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { office } from './office.ts'

const { file, height, meter } = office({
  contracts: BUILT_IN_CONTRACTS.filter(({ name, version }) => name !== 'pki' || version < '2.4.0'),
})

it("the register's commands send nothing to a network with an older pki, and say what it lacks", async () => {
  const before = await height()
  for (const args of [
    ['import', file('instrument,type', 'a,scale'), '--without-keys'],
    ['inspect', 'a', '--failed'],
    ['license', 'R-1', '--kind', 'scale', '--valid-for', '5y'],
    ['repair', '--list', file('instrument,date,mark', 'a,2025-01-01,R-1')],
  ])
    expect((await meter(...args)).stderr).toContain('needs pki 2.4.0, but the network runs an older version')
  expect(await height()).toBe(before)
})
