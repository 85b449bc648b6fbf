import { parentPort } from 'node:worker_threads'
import { resizeKeyCache } from '../../../base/crypto/native.ts'
import { judgeAll } from './judge.ts'
import { GATEWAY_KEY_BYTES_MAX, type JudgeAnswer, type JudgeRequest } from './judge-pool.ts'

resizeKeyCache(GATEWAY_KEY_BYTES_MAX)

const jobs = new Map<number, ReturnType<typeof judgeAll>>()

parentPort?.on('message', ({ job, judging, rows }: JudgeRequest) => {
  if (judging !== undefined) jobs.set(job, judgeAll(judging))
  else if (rows === undefined) jobs.delete(job)
  const step = jobs.get(job)?.next(rows ?? [])
  if (step === undefined) return
  const answer: JudgeAnswer = step.done ? JSON.stringify(step.value) : step.value
  parentPort?.postMessage(answer)
})
