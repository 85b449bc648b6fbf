import type { Random } from '../../base/random.ts'
import type { CoreClient, MethodArgs, MethodResult } from '../../client/index.ts'

/**
 * Submits a call for an organization and returns its result.
 * @throws Error if the contract refuses the call
 */
export type Submit = <const C extends string, const M extends string>(
  organization: string,
  contract: C,
  method: M,
  args: MethodArgs<C, M>,
) => Promise<MethodResult<C, M>>

/**
 * The environment in which a scene runs. An interrupted scene is replayed from the start, and its finished steps just
 * return their recorded results. A scene must therefore take the same steps each time.
 */
export interface Stage {
  readonly random: Random
  /** The network's folder, where scenes write files for the demo's users. */
  readonly folder: string
  /** Returns the client of an organization's administrator. */
  clientOf(organization: string): CoreClient
  /**
   * Runs a step and records its result, which must be JSON. Stopping the demo does not interrupt a running step.
   * @throws Error if the demo has ended
   */
  step<T>(name: string, run: (submit: Submit) => T | Promise<T>): Promise<T>
  /** Submits a single call as a step. */
  readonly submit: Submit
}

/** A part of the demo that shows one contract. */
export interface Scene {
  readonly name: string
  /** Prefix of a state key that the scene writes. The scene does not start if the network already has such a key. */
  readonly mark: string
  play(stage: Stage): Promise<void>
}
