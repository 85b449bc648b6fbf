import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { SignatureChecks } from '../../src/replica/intake/signature-checks.ts'
import { InProcessNetwork, PATIENT, until } from '../support/in-process.ts'

const VOUCHED = { organization: 'org0', client: 'program' }
const entry = { category: 'test', subject: 'subject', payload: '' }

/** A network of two, whose second replica starts later, so that calls pile up at the first. */
async function stalled() {
  const network = new InProcessNetwork(2, PATIENT)
  onTestFinished(() => network.close())
  const { replica } = await network.start(0)
  const encode = (identity = VOUCHED, validForMs = undefined) =>
    network.encode(identity, 'logbook', 'append', entry, validForMs)
  const enqueue = ({ validUntilMs, bytes }, caller = 'one') => {
    const call = { outcomes: [], fill: () => call.place.fill(bytes), place: undefined }
    const submitter = { client: VOUCHED.client }
    call.place = replica.enqueue({ caller, submitter, validUntilMs }, (outcome) => call.outcomes.push(outcome))
    return call
  }
  const send = async (...args) => {
    const call = enqueue(await encode(args[0], args[2]), args[1])
    call.fill()
    return call
  }
  const finish = async (calls) => {
    await network.start(1)
    await until(() => calls.every(({ outcomes }) => outcomes.length > 0), 'all calls have an outcome')
    return calls.map(({ outcomes: [it] }) => it.code ?? it.block.sealed.header.height * 100_000 + it.index)
  }
  const fillUp = async () => {
    const calls = []
    while (replica.status().queued === undefined) calls.push(await send())
    return calls
  }
  return { network, replica, encode, enqueue, send, finish, fillUp }
}

const ascending = (positions: number[]) => positions.toSorted((a, b) => a - b)

describe('L8: the call queue', () => {
  it("keeps one caller's calls in order under overload, and does not make another caller wait for all of them", async () => {
    const { network, replica, send, finish, fillUp } = await stalled()
    const burst = await fillUp()
    for (let i = 0; i < 100; i++) burst.push(await send())
    const other = await send(VOUCHED, 'other')
    expect(replica.status()).toMatchObject({ waiting: 1_024, queued: 102 })
    // Callers that cannot queue keep a capacity of their own.
    const direct = network.append(0, 'direct')
    const [otherPosition, ...positions] = await finish([other, ...burst])
    expect(positions).toEqual(ascending(positions))
    expect(otherPosition).toBeLessThan(positions.at(-99))
    expect([(await direct).kind, network.get(0).counters.get('refused.replica/busy')]).toEqual(['final', 0])
  })

  it('keeps calls in order even if they are signed out of order, and rejects a call with a forged signature', async () => {
    const { network, encode, enqueue, finish } = await stalled()
    const key = network.identity(0)
    const forger = { ...key, signer: { ...key.signer, sign: () => new Uint8Array(64) } }
    const calls = []
    for (const identity of [key, key, forger, key]) calls.push(enqueue(await encode(identity)))
    for (const call of calls.toReversed()) {
      call.fill()
      await new Promise(setImmediate)
    }
    const [first, second, forged, last] = await finish(calls)
    expect([first < second, forged, second < last]).toEqual([true, 'transaction/bad-signature', true])
  })

  it('lets a call be withdrawn until it is admitted, and never executes a withdrawn call', async () => {
    const { network, send, finish, fillUp } = await stalled()
    const calls = await fillUp()
    const withdrawn = calls.pop()
    calls.push(await send())
    expect([calls[0].place.withdraw(), withdrawn.place.withdraw()]).toEqual([false, true])
    await finish(calls)
    expect([withdrawn.outcomes, network.get(0).counters.get('transactions')]).toEqual([[], calls.length])
  })

  it('is not blocked forever by a call that is never signed', async () => {
    const { encode, enqueue, send, finish } = await stalled()
    const unsigned = enqueue(await encode(VOUCHED, -1))
    expect(await finish([unsigned, await send()])).toEqual(['replica/busy', expect.any(Number)])
  })

  it('refuses a call as busy if the call expires while waiting', async () => {
    const { network, fillUp } = await stalled()
    const queued = (await fillUp()).at(-1)
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 400_000, shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    await until(() => queued.outcomes.length > 0, 'the call has expired')
    expect(queued.outcomes).toMatchObject([{ code: 'replica/busy' }])
    expect([queued.place.withdraw(), network.get(0).replica.status().queued]).toEqual([true, undefined])
  })

  it('fails admitted, queued and new calls when the replica stops, and lets a call be withdrawn only if it was never admitted', async () => {
    const { network, encode, enqueue, fillUp } = await stalled()
    const calls = await fillUp()
    const transaction = await encode()
    await network.stop(0)
    const late = enqueue(transaction)
    late.fill()
    const seen = [calls[0], calls.at(-1), late].map(({ outcomes, place }) => [
      outcomes.length,
      outcomes[0].code,
      place.withdraw(),
    ])
    expect(seen).toEqual([false, true, true].map((isWithdrawn) => [1, 'replica/stopping', isWithdrawn]))
  })
})

it('L8: signature checks report their results in the order in which the transactions arrived, even if the workers finish in reverse order', async () => {
  const [workers, verdicts] = [[], []]
  const ingress = { verifyTransactions: (all) => new Promise((done) => workers.push(() => done(all.map(Boolean)))) }
  const checks = new SignatureChecks({ peering: { ingress }, clock: { soon: setImmediate } }, (it, isValid) =>
    verdicts.push([it.transaction, isValid]),
  )
  for (const transaction of [1, 0, 3]) {
    checks.add({ transaction })
    await new Promise(setImmediate)
  }
  for (const finish of workers.toReversed()) {
    expect([verdicts, checks.size]).toEqual([[], 3])
    finish()
    await new Promise(setImmediate)
  }
  expect([verdicts, checks.size]).toEqual([
    [
      [1, true],
      [0, false],
      [3, true],
    ],
    0,
  ])
})
