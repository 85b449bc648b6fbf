/** Why a store's folder cannot be opened. The ledger, the gateway and the time-stamp service each have their own codes. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
  /**
   * - `locked`: the store is open, in this or another process.
   * - `damaged`: LevelDB cannot open it.
   * - `damaged-log`: a log has a hole, and the caller did not say how to continue.
   */
  readonly kind: 'locked' | 'damaged' | 'damaged-log'

  constructor(kind: StoreError['kind'], message: string, cause?: unknown) {
    super(message, { cause })
    this.kind = kind
  }
}

export const isStoreError = (error: unknown, kind: StoreError['kind']): error is StoreError =>
  error instanceof StoreError && error.kind === kind
