import { describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { makeValue } from '../../src/protocol/codec/block.ts'
import type { Lock, Message, Signed, StopData } from '../../src/protocol/types/index.ts'
import { Promises, viewProblem } from '../../src/sim/checks/promises.ts'

const { sha256 } = nativeSuite
const WINDOW = 4

const signedBy = <M extends Message>(sender: number, message: M): Signed<M> => ({
  sender,
  view: 0,
  message,
  signature: new Uint8Array(64),
  bytes: utf8(`${sender} ${JSON.stringify(message)}`),
})

/** Passes messages of one machine to the checker, and returns the first problem. */
function tell(...messages: readonly (Message | Signed)[]): string | undefined {
  const promises = new Promises(sha256, WINDOW)
  for (const message of messages) {
    const problem = promises.check(0, 'message' in message ? message : signedBy(0, message))
    if (problem !== undefined) return problem
  }
  return undefined
}

const digestOf = (text: string): string => toHex(sha256(utf8(text)))
const [a, b] = [digestOf('a'), digestOf('b')]
const [h, i] = [digestOf('h'), digestOf('i')]
const write = (height: number, regency: number, digest = a) => ({ kind: 'write', height, regency, digest }) as const
const accept = (height: number, regency: number, digest = a, header = h) =>
  ({ kind: 'accept', height, regency, digest, header }) as const
const proposal = (timestampMs: number, regency = 1) =>
  ({ kind: 'propose', height: 1, regency, value: makeValue(sha256, timestampMs, []) }) as const
const stop = (regency: number, number: number) =>
  ({ kind: 'stop', regency, reason: 'unserved', start: 1, number }) as const
const lock = (height: number, regency: number, digest = a): Lock => ({ height, regency, digest })
const stopData = (regency: number, height = 0, ...locks: readonly Lock[]): StopData => ({
  kind: 'stop-data',
  regency,
  base: { height, regency: height === 0 ? 0 : 1, digest: a, header: h },
  locks,
})
const sync = (regency: number, ...of: readonly StopData[]) =>
  ({ kind: 'sync', regency, stopData: of.map((one, sender) => signedBy(sender, one)), proofs: [] }) as const

describe('the message checker', () => {
  it('lets a replica repeat a message, and vote differently at another height, in another regency or in another view', () => {
    expect(tell(write(1, 1), write(1, 1), accept(1, 1), write(1, 2, b), write(2, 1, b))).toBeUndefined()
    expect(tell(write(1, 1), { ...signedBy(0, write(1, 1, b)), view: 1 })).toBeUndefined()
    expect(tell(accept(1, 1), accept(1, 2, a, i))).toBeUndefined()
    expect(tell(write(1, 1), stopData(2), write(1, 1))).toBeUndefined()
  })

  it('lets a replica vote after a STOP, repeat a STOP, and report different locks in a second STOPDATA', () => {
    expect(tell(stop(3, 1), write(1, 1), accept(1, 1), stop(0, 2), stop(3, 3), stop(3, 1))).toBeUndefined()
    expect(tell(stopData(2, 0, lock(1, 1)), stopData(2))).toBeUndefined()
  })

  it("accepts a STOPDATA if each of its sender's earlier ACCEPTs is covered by a reported lock or by the reported base height", () => {
    expect(tell(accept(1, 1), stopData(2, 0, lock(1, 1)))).toBeUndefined()
    expect(tell(accept(1, 1), stopData(3, 0, lock(1, 2, b)))).toBeUndefined()
    expect(tell(accept(3, 1), stopData(2, 3))).toBeUndefined()
    expect(tell(accept(3, 1), stopData(2, 1, lock(2, 1), lock(3, 1)))).toBeUndefined()
    expect(tell(accept(1, 2), stopData(2))).toBeUndefined()
  })

  it.each<[string, readonly Message[]]>([
    ['sends two different WRITEs in one slot', [write(1, 1), write(1, 1, b)]],
    ['accepts two values in one slot', [accept(1, 1), accept(1, 1, b)]],
    ['accepts two headers in one slot', [accept(1, 1), accept(1, 1, a, i)]],
    ['sends two different proposals in one slot', [proposal(1), proposal(2)]],
    ['sends a WRITE in a regency that it has left', [stopData(3), write(1, 2)]],
    ['sends an ACCEPT in a regency that it has left', [stopData(3), accept(1, 2)]],
    ['proposes in a regency that it has left', [stopData(3), proposal(1, 2)]],
    ['sends a SYNC of a regency that it has left', [stopData(3), sync(2)]],
    ['conceals a lock', [accept(1, 1), stopData(2)]],
    ['conceals a lock that a higher ACCEPT implies', [accept(2, 1), stopData(2, 0, lock(2, 1))]],
    ['reports an outdated lock', [accept(1, 1), accept(1, 2, b), stopData(3, 0, lock(1, 1))]],
    [
      'reports a lock for a different value than it accepted in that regency',
      [accept(1, 1), stopData(2, 0, lock(1, 1, b))],
    ],
    ['reports a lock above its window', [stopData(2, 0, lock(WINDOW + 1, 1))]],
    ['reports a lock that its base already covers', [stopData(2, 5, lock(5, 1))]],
    ['reports locks in the wrong order', [stopData(2, 0, lock(2, 1), lock(1, 1))]],
    ['reports a lock of the regency that it requests', [stopData(2, 0, lock(1, 2))]],
    ['uses one sequence number for two STOPs', [stop(2, 1), stop(3, 1)]],
    ['sends two different SYNCs', [sync(2, stopData(2)), sync(2, stopData(2, 0, lock(1, 1)))]],
  ])('reports a replica that %s', (_, messages) => {
    expect(tell(...messages)).toBeDefined()
  })

  it('reports a proposal for a height that belongs to another view', () => {
    const orders = (height: number) => (height < 5 ? 0 : 1)
    const message = { ...proposal(1), height: 5 }
    expect(viewProblem(signedBy(0, message), orders)).toBeDefined()
    expect(viewProblem({ ...signedBy(0, message), view: 1 }, orders)).toBeUndefined()
    expect(viewProblem(signedBy(0, { ...message, height: 4 }), orders)).toBeUndefined()
    expect(viewProblem(signedBy(0, stopData(2)), orders)).toBeUndefined()
  })

  it('compares a message only with earlier messages from the same replica', () => {
    const promises = new Promises(sha256, WINDOW)
    expect(promises.check(0, signedBy(0, write(1, 1)))).toBeUndefined()
    expect(promises.check(1, signedBy(1, write(1, 1, b)))).toBeUndefined()
    expect(promises.check(0, signedBy(0, write(1, 1, b)))).toBeDefined()
  })
})
