import { parentPort } from 'node:worker_threads'
import { isValidSignature } from '../chain/index.js'
import { nativeSuite } from '../crypto/native.js'
import type { SignatureJob } from '../ports.js'
import { unpackJobs } from './signature-frame.js'

export const isGood = (job: SignatureJob): boolean => isValidSignature(nativeSuite, job)

parentPort?.on('message', ({ id, packed }: { id: number; packed: Uint8Array }) => {
  const verdicts = Uint8Array.from(unpackJobs(packed), (job) => (isGood(job) ? 1 : 0))
  parentPort?.postMessage({ id, verdicts }, [verdicts.buffer])
})
