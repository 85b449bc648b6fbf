import { statusOf } from '../../apps/operations/index.js'
import { contacting } from '../command.js'
import { endpointsOf } from '../network.js'
import { failUnless, printResult } from '../output.js'
import { wrap } from '../table.js'
import { explain } from '../text/explanation.js'

/** Explains in plain language whether blocks are being finalized, who is not voting and why, and what to do. */
export const why = contacting('why').action(async (options) => {
  const { isWell, sentences } = explain(await Promise.all(endpointsOf(options).map(({ url }) => statusOf(url))))
  printResult(options.json, { healthy: isWell, sentences }, sentences.map((sentence) => wrap(sentence)).join('\n'))
  failUnless(isWell)
})
