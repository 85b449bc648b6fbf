import { escaped } from '../../base/visible-text.ts'

/** The English sentences of a proposal's description. `{name}` is a value, and `{count|one|many}` a plural form. */
export const PHRASES = {
  add: 'add replica {replica} of {organization}',
  remove: 'remove replica {replica}',
  rotate: 'replace the consensus key of replica {replica}',
  bounds: 'change the block size limits',
  admit: 'admit {organization} ({name}) as {roles}',
  expel: 'expel {organization}',
  roles: 'change the roles of {organization} to {roles}',
  parameters: 'set the parameters of {contract}',
  addObserver: 'add an observer of {organization}',
  removeObserver: 'remove an observer',
  switchSoon: 'run {contract} {version} as soon as possible',
  switchAt: 'run {contract} {version} from height {from}',
  code: 'deploy {contract} {version}',
  retire: 'retire {contract}',
  cancelSwitch: 'cancel the pending switches of {contract}',
  replaceAdmin: 'give {organization} a new admin, and retire all its other keys',
  keepAdmins: 'cancel the new admin of {organization}',
  unknown: 'make a change that this release does not know',

  unknownChange: 'unknown to this release: {change}',
  organization: 'organization: {organization}',
  address: 'address: {address}',
  noAddress: 'no address, so it only dials out',
  consensusKey: 'consensus key: {key}',
  peerId: 'peer id: {peerId}',
  admin: 'its admin is {name} with {keyType} key {publicKey}',
  cancelledAdmin: 'the cancelled admin is {name} with {keyType} key {publicKey}',
  delay: 'takes effect {delay} after the approval',
  receivesLedger: 'it receives the whole ledger',
  hash: 'code: {code}',
  pending: 'already approved: version {version} from height {from}',
  running: 'running now: version {version}',
  changed: '{name}: {before} → {after}',
  set: '{name}: {after}',
  unchanged: 'no value changes',
  noRole: 'no role',
  absent: 'not set',
  byDefault: 'default',
  version: 'version',
  roleList: 'roles',
  key: 'consensus key',

  quorumStays: 'stays at {votes} of {n} replicas, tolerating {f} faulty',
  quorumChanges: '{votesBefore} of {nBefore} → {votes} of {n} replicas; faulty ones tolerated: {fBefore} → {f}',
  impossible: 'the replicas cannot change like this now, so the proposal would be void',

  confirmKey:
    '{proposer} proposes a key or replica for {organization}. Confirm it with {organization} over a separate channel',
  confirmAdmin:
    'the holder of the new key would control {organization}. Confirm the key with {organization} over a separate channel',
  confirmExpulsion: 'this expels {organization} for good. Confirm it with the other members',
  fewerFaults: 'the network would tolerate {f} faulty {f|replica|replicas} of {n}, instead of {fBefore} of {nBefore}',
  olderVersion:
    '{contract} would go back from {newer} to {version}, which lacks the later checks. What it accepts meanwhile stays on the ledger',
  limitsStay:
    "members' limits would stay, and no admin could change them. Do not go back to release 0.10.0, which ignores them and would diverge",
  confirmUnknown: 'this release cannot tell all that the proposal would do',
} as const

export type PhraseKey = keyof typeof PHRASES
export type PhraseValue = string | number | Phrase

/** A sentence that is not yet in any language. */
export interface Phrase {
  readonly key: PhraseKey
  readonly values: Readonly<Record<string, PhraseValue>>
}

export const phrase = (key: PhraseKey, values: Phrase['values'] = {}): Phrase => ({ key, values })

/**
 * Returns a phrase as one line, with its values escaped.
 * @param templateOf returns a translation of an entry of `PHRASES`
 */
export function phraseText({ key, values }: Phrase, templateOf = (it: PhraseKey): string => PHRASES[it]): string {
  return templateOf(key).replaceAll(/\{(\w+)(?:\|(.*?)\|(.*?))?\}/g, (_, name: string, one?: string, many?: string) => {
    const value = values[name] ?? ''
    if (one !== undefined && many !== undefined) return value === 1 ? one : many
    return typeof value === 'object' ? phraseText(value, templateOf) : escaped(String(value))
  })
}
