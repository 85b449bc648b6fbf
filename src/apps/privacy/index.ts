/** Private sums and confidential documents. */

export { createSecret, openFile, readDisclosure, recipientsOf } from './documents.js'
export { encryptReading, openProduct, paillierPublicPart } from './paillier.js'
export { membersOf, openSum, readCohort, readSecret, writeSecret } from './sums.js'
