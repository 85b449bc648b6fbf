import { expect, it } from 'vitest'
import { toleranceWarnings } from '../../src/apps/operations/tolerance.ts'

const viewOf = (n) => Array.from({ length: n }, (_, id) => ({ id, organization: `org${id}` }))
const remove = (replica) => ({ kind: 'remove', replica })
const TWO_GO = [remove(0), remove(1)]
const fewer = (text) => `warning: the network would tolerate ${text}`
const STOPS =
  'warning: the network would stop, because it would need 4 of 5 replicas, and these are not voting: org5, org6'

it.each([
  ['one of five replicas is removed', 5, [remove(4)], [], []],
  ['one of four replicas is removed', 4, [remove(3)], [], [fewer('0 faulty replicas of 3, instead of 1 of 4')]],
  ['one of seven replicas is removed', 7, [remove(3)], [], [fewer('1 faulty replica of 6, instead of 2 of 7')]],
  ['a non-voting replica is replaced', 4, [remove(3), { kind: 'add' }], [3], []],
  [
    'two healthy replicas are removed, and two non-voting ones stay',
    7,
    TWO_GO,
    [5, 6],
    [expect.stringContaining('tolerate'), STOPS],
  ],
  [
    'two replicas are removed, and a non-voting one gets a new key',
    7,
    [...TWO_GO, { kind: 'rotate', replica: 5 }],
    [5, 6],
    [expect.stringContaining('tolerate')],
  ],
  ['the last replica is removed, which the contract refuses', 1, [remove(0)], [], []],
])(
  'the CLI warns only if a replica change would reduce fault tolerance or stop the network: %s',
  (_, n, changes, silent, expected) => {
    const states = [{ silentMembers: [] }, { silentMembers: silent.map((replica) => ({ replica })) }]
    expect(toleranceWarnings(viewOf(n), changes, states)).toEqual(expected)
  },
)
