/** Private sums and confidential documents. */

export { createSecret, openFile, readDisclosure, recipientsOf } from './documents.ts'
export { encryptReading, openProduct, paillierPublicPart } from './paillier.ts'
export { membersOf, openSum, readCohort, readSecret, writeSecret } from './sums.ts'
