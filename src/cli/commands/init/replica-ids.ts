export { refuseReplicaIds as warnOfReplicaIds } from '../../../node/checkup/replica-ids.js'
