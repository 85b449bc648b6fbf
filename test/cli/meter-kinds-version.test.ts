import { expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { office } from './office.ts'

const { file, json, meter } = office({
  contracts: BUILT_IN_CONTRACTS.filter(({ name, version }) => name !== 'pki' || version < '2.5.0'),
})

it('a network before pki 2.5.0 takes the rows that it can record, and the others name the cause', async () => {
  const tooOld = { reason: expect.stringContaining('pki 2.5.0') }
  const devices = file('instrument,type', 'a,scale', 'b,scale', 'c,scale', 'd,"2"" meter"')
  expect(await json('import', devices, '--without-keys')).toMatchObject({ done: 3, firstRefused: [tooOld] })
  const rows = ['a,2026-05-04,pass,Periódica', 'b,2026-05-04,pass,Fiscalização', 'c,2026-05-04,fail,Fiscalização']
  const list = ['--list', file('instrument,date,result,TipoServico', ...rows), '--zone', 'UTC', '--valid-for', '99y']
  expect(await json('inspect', ...list)).toMatchObject({
    statuses: { verified: 1, rejected: 1 },
    firstRefused: [{ line: 3, ...tooOld }],
  })
  expect((await meter('inspect', 'b', '--passed', '--kind', 'spot-check')).stderr).toContain('needs pki 2.5.0')
})
