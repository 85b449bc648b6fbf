import type { TestCaller, TestGenesisOptions } from '../../../contracts/debug/test-genesis.ts'
import type { ReplicateOptions } from '../types.ts'

/** Who sends a test command or query: a caller of `TestNetwork`, or a member with any name, who signs. */
export type TestSender = TestCaller | { readonly organization: string; readonly member: string }

/** A command for `TestService.submitBlock`. */
export type TestCommand = Uint8Array | { readonly bytes: Uint8Array; readonly caller?: TestSender | undefined }

/**
 * Returns a new service with its own, empty state, as you would pass it to `node.replicate`. If it has a
 * `Symbol.asyncDispose` or `Symbol.dispose` method, that is called once the instance is no longer needed.
 */
export type ServiceFactory<Reply> = () => ReplicateOptions<Reply> | PromiseLike<ReplicateOptions<Reply>>

/** Options for {@link TestService}. */
export interface TestServiceOptions extends Pick<TestGenesisOptions, 'organizations' | 'timeMs'> {
  /** The version of the log that is in force at first. Defaults to the last in the list. */
  readonly version?: string
}
