import { statusOf } from '../../apps/operations/index.ts'
import { contacting } from '../command.ts'
import { endpointsOf } from '../network.ts'
import { failUnless, printResult } from '../output.ts'
import { wrap } from '../table.ts'
import { explain } from '../text/explanation.ts'

/** Explains in plain language whether blocks are being finalized, who is not voting and why, and what to do. */
export const why = contacting('why').action(async (options) => {
  const { isWell, sentences } = explain(await Promise.all(endpointsOf(options).map(({ url }) => statusOf(url))))
  printResult(options.json, { healthy: isWell, sentences }, sentences.map((sentence) => wrap(sentence)).join('\n'))
  failUnless(isWell)
})
