import { checkSeal, type Sealed } from '../../src/apps/bills/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'

/** The web worker that checks the signatures of a smart meter gateway's readings. It posts back their verdicts. */

addEventListener('message', ({ data }: MessageEvent<readonly Sealed[]>) => {
  postMessage(data.map((reading) => checkSeal(nobleSuite, reading)))
})
