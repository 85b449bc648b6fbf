import { cpSync, rmSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { CoreTimings } from '../../../src/consensus/index.ts'
import { markerOf } from '../../../src/node/identity/starts.ts'
import type { Logger } from '../../../src/protocol/ports.ts'
import { PATIENT, silent, until } from '../../support/in-process.ts'
import { LONG_VALIDITY, RealNetwork } from '../../support/real-network.ts'

/**
 * A data folder is restored from a copy that was made since the last start (rule T1), with real ledgers, logs and
 * sockets.
 */

const ALL = [0, 1, 2, 3] as const
let network: RealNetwork
let timings: Partial<CoreTimings>

const run = (id: number, logger: Partial<Logger> = {}) =>
  network.node(id).start({ logger: { ...silent, ...logger }, timings })

async function start(given: Partial<CoreTimings>): Promise<void> {
  timings = given
  network = await RealNetwork.found(ALL.length, LONG_VALIDITY)
  await Promise.all(ALL.map((id) => run(id)))
}

afterEach(async () => {
  await network.close()
})

const status = (id = 3) => network.node(id).parts.replica.status()
const tip = (id: number) => network.node(id).parts.ledger.tip().header.height

const at3 = (...names: string[]) => network.node(3).path(...names)
/** Copies the data folder of replica 3 as a nightly backup would, while it runs. */
const backUp = () => cpSync(at3('data'), at3('backup'), { recursive: true })

/** The count of starts becomes as old as the copy, so it tells nothing. */
function restore(): void {
  rmSync(at3('data'), { recursive: true })
  cpSync(at3('backup'), at3('data'), { recursive: true })
  cpSync(at3('data', 'starts'), markerOf({ keys: at3('keys.json') }))
}

/** Every replica has voted for the entry, and holds the votes of the others. */
async function append(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const height = await network.node(i % 3).appendDirectly(`entry ${i}`)
    await until(() => ALL.every((id) => tip(id) >= height), 'all are level')
  }
}

/** Returns whether a replica signed the certificates of these heights at replica 0. */
function hasSigned(id: number, from: number, to: number): boolean {
  const heights = Array.from({ length: to - from + 1 }, (_, i) => from + i)
  const signatures = heights.flatMap((height) => network.node(0).parts.ledger.certificate(height)?.signatures ?? [])
  return signatures.some(({ replica }) => replica === id)
}

describe('a data folder restored from an old copy', () => {
  // Every requested regency would prolong the abstention.
  beforeEach(() => start(PATIENT))

  it('is detected even if its log ends with a clean-shutdown record, and makes the replica abstain temporarily', async () => {
    await append(2)
    await network.stop(3)
    await run(3)
    await until(() => status().silent === undefined, 'it has asked the others')
    // The mark of the orderly stop is still the last record of the log.
    backUp()
    await append(3)
    await network.stop(3)
    restore()
    const errors: string[] = []
    await run(3, { error: (_, text) => void errors.push(text ?? '') })
    await until(() => status().silent === 'lost', 'the others have told')
    expect(errors.join()).toMatch(/the data folder is an old copy, or another process is using the key/)
    const at = tip(0)
    const { window } = network.node(0).parts.context.genesis.parameters
    // Empty blocks lead it past the heights at which it may have voted. Then it votes again.
    await until(() => status().silent === undefined, 'it votes again')
    // The certificate announces the height. Replica 0 writes the block a moment later.
    await until(() => tip(0) >= at + 2 * window, 'all below to be final')
    expect(hasSigned(3, at + 1, at + window)).toBe(false)
    for (const id of ALL) expect(network.node(id).parts.replica.evidence()).toEqual([])
  })

  it('is detected if the copy was taken while the replica was voting, and makes the replica abstain', async () => {
    await append(2)
    backUp()
    await append(3)
    await network.stop(3)
    restore()
    await run(3)
    await until(() => status().silent === 'lost', 'the others have told')
  })

  it("is detected from the certificates in the peers' ledgers, even if the peers have restarted since", async () => {
    await append(1)
    await network.stop(3)
    await run(3)
    await until(() => status().silent === undefined, 'it has asked the others')
    backUp()
    // Three of four are needed, so the certificates have its signature.
    await network.stop(2)
    const height = await network.node(0).appendDirectly('needs it')
    await until(() => [0, 1, 3].every((id) => tip(id) >= height), 'all are level')
    for (const id of [0, 1, 3] as const) await network.stop(id)
    restore()
    await Promise.all(ALL.map((id) => run(id)))
    await until(() => status().silent === 'lost', 'the others have told')
  })
})

describe('a replica with an up-to-date data folder', () => {
  beforeEach(() => start({}))

  it('is not mistaken for a restored copy after a rolling restart, or after all replicas restart together', async () => {
    await append(2)
    for (const id of ALL) {
      await network.stop(id)
      await run(id)
      await until(() => status(id).silent === undefined, `replica ${id} votes`)
    }
    await append(1)
    await Promise.all(ALL.map((id) => network.stop(id)))
    await Promise.all(ALL.map((id) => run(id)))
    await append(1)
    expect(ALL.map((id) => status(id).silent)).toEqual([undefined, undefined, undefined, undefined])
  })
})
