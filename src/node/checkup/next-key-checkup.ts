import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import { governanceKeys } from '../../contracts/index.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { tipRecord, type ViewSchedule } from '../../replica/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { currentKeyFile } from '../identity/index.ts'
import { FileKeyRing, readReplicaKeys } from '../keys/index.ts'
import type { Finding } from './finding.ts'

const WHAT = 'next key'

/** Checks that a running replica's key file holds the key that it has announced for the next view (rule V3). */
export function runningNextKey(config: NodeConfig, announced: string | undefined): readonly Finding[] {
  const keys = announced === undefined ? undefined : keysOf(config)
  if (keys === undefined || announced === undefined) return []
  if (keys.signer(announced) !== undefined) return [held(keys)]
  const remedy =
    'A replica announces another key within seconds of catching up. If this lasts, restart it, and check that no other process uses its key.'
  return [{ what: WHAT, isGood: false, text: missingText(announced), remedy }]
}

/** Checks that a stopped replica's key file holds the keys that its ledger names for later views. */
export function storedNextKey(config: NodeConfig, ledger: Ledger, views: ViewSchedule): readonly Finding[] {
  const keys = keysOf(config)
  const [current, ...scheduled] = views.keysOf(config.replica)
  // Without the current key, the ledger may simply be older than the key file, whose old keys are erased.
  if (keys === undefined || current === undefined || keys.signer(current) === undefined) return []
  const unusable = scheduled.find((key) => keys.signer(key) === undefined)
  if (unusable !== undefined) {
    const text = `the key file lacks the key ${unusable} of an approved view, so the replica will stop voting`
    const remedy = 'Restore a newer key file. If there is none, replace the key: `etalon keys add`.'
    return [{ what: WHAT, isGood: false, text, remedy }]
  }
  const announced = tipRecord<string>(ledger, governanceKeys.nextKey(config.replica))()
  if (announced === undefined) return []
  if (keys.signer(announced) !== undefined) return [held(keys)]
  const remedy = 'Start the replica before a vote changes the view. It announces another key, which needs a new backup.'
  return [{ what: WHAT, isGood: true, isWarning: true, text: missingText(announced), remedy }]
}

/** Returns `undefined` if the key file cannot be read, which the `keys` check reports. */
function keysOf(config: NodeConfig): FileKeyRing | undefined {
  const path = currentKeyFile(config)
  try {
    return new FileKeyRing(path, readReplicaKeys(path))
  } catch (error) {
    if (error instanceof EtalonError) return undefined
    throw error
  }
}

function held({ changedMs }: FileKeyRing): Finding {
  const changed = timeText(Math.floor(changedMs))
  const text = `the key file holds the key announced for the next view; back it up if your copy is older than ${changed}`
  return { what: WHAT, isGood: true, text }
}

const missingText = (key: string): string =>
  `the key file lacks the key ${key} announced for the next view, so the replica could not vote in that view`
