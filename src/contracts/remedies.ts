import { RUNTIME_REFUSALS } from './engine/describe.ts'
import { BUILT_IN_CONTRACTS, type Refusals } from './index.ts'

/** Returns the remedy for a refusal code of the runtime or a built-in contract. */
export function remedyOf(code: string): string | undefined {
  const runtime: Refusals = RUNTIME_REFUSALS
  const contract = BUILT_IN_CONTRACTS.findLast(({ refusals }) => code in refusals)
  return (runtime[code] ?? contract?.refusals[code])?.remedy
}
