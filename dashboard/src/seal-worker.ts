import { checkSeal, type Sealed } from '../../src/apps/bills/index.js'
import { nobleSuite } from '../../src/base/crypto/index.js'

/** The web worker that checks the signatures of a smart meter gateway's readings. It posts back their verdicts. */

addEventListener('message', ({ data }: MessageEvent<readonly Sealed[]>) => {
  postMessage(data.map((reading) => checkSeal(nobleSuite, reading)))
})
