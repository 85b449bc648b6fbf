import { ed25519 } from '@noble/curves/ed25519.js'
import { p256 } from '@noble/curves/nist.js'
import { describe, expect, it } from 'vitest'
import { toHex } from '../../../src/base/bytes.ts'
import { parseGenesis } from '../../../src/protocol/codec/genesis.ts'

/** A genesis file defines the network for ever, so a mistake in it must be found before the start. */

const edKey = (seed: number): string => toHex(ed25519.getPublicKey(new Uint8Array(32).fill(seed)))
const P256 = toHex(p256.getPublicKey(new Uint8Array(32).fill(7), true))

const member = { name: 'admin', keyType: 'ed25519', publicKey: edKey(1), kind: 'admin' }
const replica = {
  id: 0,
  organization: 'maker',
  consensusKey: edKey(2),
  peerId: `12D3KooW${'a'.repeat(44)}`,
  addresses: ['/ip4/127.0.0.1/tcp/4001'],
}
const parameters = {
  window: 8,
  dedupWindowMs: 60_000,
  clockDriftMsMax: 5_000,
  endorsements: 1,
  proposalTransactionsMax: 2_048,
  proposalBytesMax: 2 * 1024 * 1024,
  proposalCostMax: 4_096,
}

const textOf = (changedMember: object = {}, changedReplica: object = {}): string =>
  JSON.stringify({
    format: 'etalon-genesis-1',
    network: 'test',
    createdMs: 1,
    organizations: [{ id: 'maker', name: 'Maker', roles: [], members: [{ ...member, ...changedMember }] }],
    replicas: [{ ...replica, ...changedReplica }],
    parameters,
  })

describe('parseGenesis', () => {
  it('accepts Ed25519 and P-256 member keys', () => {
    expect(parseGenesis(textOf()).replicas).toHaveLength(1)
    expect(parseGenesis(textOf({ keyType: 'p256', publicKey: P256 })).replicas).toHaveLength(1)
  })

  it.each<[string, string, RegExp]>([
    ['a P-256 member key of 32 bytes', textOf({ keyType: 'p256' }), /the key of the member admin/],
    ['an Ed25519 member key of 33 bytes', textOf({ publicKey: P256 }), /the key of the member admin/],
    ['a JSON array', '[]', /^genesis must be an object$/],
    [
      'an empty replica list',
      textOf().replace(/"replicas":\[.*\],"par/, '"replicas":[],"par'),
      /^genesis\/replicas must be a list/,
    ],
    ['a missing field', textOf({ kind: undefined }), /^genesis\/organizations\/0\/members\/0\/kind must be one of/],
    ['an unknown field', textOf({}, { port: 1 }), /^genesis\/replicas\/0 has the unknown field port$/],
    ['a fractional replica id', textOf({}, { id: 0.5 }), /^genesis\/replicas\/0\/id must be an integer/],
    [
      'an overlong member name',
      textOf({ name: 'a'.repeat(65) }),
      /^genesis\/organizations\/0\/members\/0\/name must be a string/,
    ],
    ['a consensus key of zeros', textOf({}, { consensusKey: '00'.repeat(32) }), /consensus key of replica 0/],
    ['a bad peer id', textOf({}, { peerId: 'Qm' }), /peer id of replica 0/],
    ['a duplicate JSON key', textOf().replace('"window":8', '"window":1,"window":8'), /occurs twice/],
    [
      'a number that would be rounded',
      textOf().replace('"createdMs":1', '"createdMs":1.00000000000000000001'),
      /changed/,
    ],
  ])('refuses %s', (_, text, problem) => {
    expect(() => parseGenesis(text)).toThrow(problem)
  })

  it('refuses a duplicate member', () => {
    const one = JSON.stringify(member)
    const again = JSON.stringify({ ...member, publicKey: edKey(3) })
    expect(() => parseGenesis(textOf().replace(one, `${one},${again}`))).toThrow(
      'the member admin of maker occurs twice',
    )
  })
})

it('suggests an upgrade only if a genesis has an unknown field, at any depth', () => {
  const suggestsUpgrade = expect.objectContaining({ remedy: expect.stringContaining('upgrade etalon') })
  expect(() => parseGenesis(textOf({ port: 1 }))).toThrow(suggestsUpgrade)
  expect(() => parseGenesis(textOf({}, { port: 1 }))).toThrow(suggestsUpgrade)
  expect(() => parseGenesis(textOf({}, { id: 'one' }))).not.toThrow(suggestsUpgrade)
})
