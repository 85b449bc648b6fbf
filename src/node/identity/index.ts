/** Who a replica is: its key file, its place in the view, and the count of its starts. */

export { checkIdentity, loadViews } from './check-identity.ts'
export { replicaInfo } from './replica-info.ts'
export { areVotesLost, countStart, countStop, isFirstStart, knowsOfOthers, lastDataFolder, markerOf } from './starts.ts'
export { currentKeyFile, keyFileOf, refuseReadOnlyKeys, withWritableKeys } from './writable-keys.ts'
