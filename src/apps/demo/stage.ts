import type { Random } from '../../base/random.js'
import type { EtalonClient, MethodArgs, MethodResult } from '../../client/index.js'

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
 * What a scene uses. An interrupted scene is played again from its start, and its finished steps only return their
 * results. So a scene must take the same steps each time.
 */
export interface Stage {
  readonly random: Random
  /** Folder of the network, for files that users of the demo need. */
  readonly folder: string
  /** Returns the client of an organization's administrator. */
  clientOf(organization: string): EtalonClient
  /**
   * Runs a step, which the end of the demo does not interrupt. Its result must be JSON.
   * @throws Error if the demo has ended
   */
  step<T>(name: string, run: (submit: Submit) => T | Promise<T>): Promise<T>
  /** A step of one call. */
  readonly submit: Submit
}

/** A part of the demo that shows one contract. */
export interface Scene {
  readonly name: string
  /** Start of a state key that the scene writes. The scene does not begin in a network that has such a key. */
  readonly mark: string
  play(stage: Stage): Promise<void>
}
