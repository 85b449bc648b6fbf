import type { ProgramKind } from '../../src/contracts/measuring/v1-2/records.js'
import { provideEngine } from '../../src/contracts/sandbox/engine.js'
import { loadProgram, type ProgramInput } from '../../src/node/attestation/program.js'

/** The web worker that compiles and runs a measuring program. It answers with a `ProgramOutcome`. */

export interface ProgramTask {
  readonly kind: ProgramKind
  readonly file: Uint8Array
  readonly input: ProgramInput
  /** The sandbox's engine, for a JavaScript program. */
  readonly engine: Uint8Array | undefined
}

addEventListener('message', ({ data: { kind, file, input, engine } }: MessageEvent<ProgramTask>) => {
  if (engine !== undefined) provideEngine(engine)
  postMessage(loadProgram(kind, file)(input))
})
