import { expect, it } from 'vitest'
import { inTurn } from '../../src/client/failover.js'

const up = (name: string) => async () => name
const down = (name: string) => () => Promise.reject(new Error(name))

it('passes over a replica that is down, and continues after the last one that was used', async () => {
  const open = inTurn([up('a'), down('b'), up('c')])
  expect([await open(), await open(), await open()]).toEqual(['a', 'c', 'a'])
})

it('gives up after each replica was tried, or after a stop', async () => {
  await expect(inTurn([down('a'), down('b')])()).rejects.toThrow(/^b$/)
  await expect(inTurn([down('a'), up('b')], AbortSignal.abort())()).rejects.toThrow(/^a$/)
  await expect(inTurn([])()).rejects.toMatchObject({ code: 'client/unreachable' })
})
