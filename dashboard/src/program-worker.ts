import { findNaN, loadProgram, type ProgramInput } from '../../src/apps/measuring/browser.ts'
import type { Profile, ProgramKind } from '../../src/contracts/measuring/model.ts'
import { provideEngine } from '../../src/contracts/sandbox/engine.ts'

/** The web worker that compiles and runs a measuring program. It posts back a `ProgramOutcome`. */

export interface ProgramTask {
  readonly kind: ProgramKind
  readonly file: Uint8Array
  readonly profile?: Profile | undefined
  readonly input: ProgramInput
  /** The sandbox's engine, for a JavaScript program. */
  readonly engine: Uint8Array | undefined
}

addEventListener('message', ({ data: { kind, file, profile, input, engine } }: MessageEvent<ProgramTask>) => {
  if (engine !== undefined) provideEngine(engine)
  const outcome = loadProgram(kind, file, profile)(input)
  const mayVary = kind === 'wasi' && profile === undefined
  postMessage({ ...outcome, ...(mayVary && input.diagnose === true ? findNaN(file, input, outcome) : {}) })
})
