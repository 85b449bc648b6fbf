import { deepEqual, equal, ok } from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { toHex } from '../../../src/base/bytes.ts'
import { nativeSuite as suite } from '../../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../../src/base/crypto/native-keys.ts'
import { unlessDamaged } from '../../../src/base/damage.ts'
import { governanceKeys } from '../../../src/contracts/index.ts'
import { type LevelLedger, openLedgerCopy, readLogRecords, verifyLedger } from '../../../src/ledger/index.ts'
import { MARKER_FILE } from '../../../src/ledger/level/storage.ts'
import { readReplicaKeys } from '../../../src/node/keys/keystore.ts'
import { decodeLogRecord } from '../../../src/protocol/codec/wal.ts'
import { difference, type Height, hasHeight } from '../../../src/protocol/types/index.ts'
import { Promises } from '../../../src/sim/checks/promises.ts'
import { type Network, PARAMETERS, VICTIM } from './network.ts'

/** Checks that the files of the dead victim cover all that its peers heard, before they can help it (consensus.md, Durability). */
export async function checkDurable(network: Network): Promise<void> {
  const { data, keys } = network.config()
  const all = ((await readLogRecords(join(data, 'wal'))) ?? []).flatMap((bytes) => decodeLogRecord(bytes) ?? [])
  const [first, ...records] = all.slice(all.findLastIndex(({ kind }) => kind === 'view'))
  const tip = await storedTip(network)
  for (const { view, message } of network.heard) {
    const lost = `lost promise: ${message.kind} in regency ${message.regency} of view ${view}`
    ok(first?.kind === 'view' && first.view >= view, lost)
    if (message.kind === 'accept' && message.height > tip) {
      const isLocked = records.some(
        (it) => it.kind === 'accept' && it.header === message.header && it.prepared.regency >= message.regency,
      )
      ok(isLocked, `${lost}, height ${message.height}`)
    }
    if (first.view > view) continue
    const regencies = records.map((it) =>
      it.kind === 'regency' || (it.kind === 'stop' && message.kind === 'stop') ? it.regency : 0,
    )
    ok(Math.max(0, ...regencies) >= message.regency, lost)
  }
  const announced = network.node().ledger.get(governanceKeys.nextKey(VICTIM))
  const held = readReplicaKeys(keys).consensusSeeds.map((seed) => toHex(ed25519PublicKey(seed)))
  ok(announced === undefined || held.some((key) => Buffer.from(announced).includes(key)), 'lost promise: the next key')
}

/** Checks that the files of the dead victim still yield every block that it must keep, before peers can help it. */
export async function checkBlocksKept(network: Network): Promise<void> {
  const ledger = await storedLedger(network)
  try {
    for (const { from, to } of network.kept) {
      for (let height = from; height <= to; height++)
        ok(unlessDamaged(() => ledger.whole(height)) !== undefined, `lost block ${height}`)
    }
  } finally {
    await ledger.close()
  }
}

function storedLedger(network: Network): Promise<LevelLedger> {
  const path = join(network.config().data, 'ledger')
  return openLedgerCopy({ path, suite, networkId: toHex(network.node().context.networkId) })
}

async function storedTip(network: Network): Promise<Height> {
  if (!existsSync(join(network.config().data, 'ledger', MARKER_FILE))) return 0
  const ledger = await storedLedger(network)
  const { height } = ledger.tip().header
  await ledger.close()
  return height
}

/** Checks the victim that has come back, and stops it. */
export async function checkRecovered(network: Network): Promise<void> {
  const { ledger } = network.node(VICTIM)
  deepEqual(difference(network.kept, ledger.held()), [], 'lost history')
  // The hash of a later header covers the blocks that are pruned.
  for (const [id, height] of network.acknowledged)
    ok(
      !hasHeight(ledger.held(), height) || ledger.locate(id)?.height === height,
      `lost transaction of height ${height}`,
    )
  await network.stop(VICTIM)
  const promises = new Map<number, Promises>()
  for (const signed of network.heard) {
    const ofView = promises.get(signed.view) ?? new Promises(suite.sha256, PARAMETERS.window)
    promises.set(signed.view, ofView)
    equal(ofView.check(VICTIM, signed), undefined)
  }
  deepEqual((await verifyLedger({ path: join(network.config().data, 'ledger') }, { suite })).problems, [])
}
