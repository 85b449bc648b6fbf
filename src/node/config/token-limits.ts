import Type from 'typebox'
import { Check } from 'typebox/value'
import { ALLOWED_CALLS_MAX, AllowedCall, isJob, JOBS } from '../../contracts/identity/model.ts'

/** The schema of a token's `allow`. `limitsProblem` checks the entries, because it can say what is expected. */
export const Allow = Type.Array(Type.String(), { maxItems: ALLOWED_CALLS_MAX })

interface Entry {
  readonly tokenHash: string
  readonly allow?: readonly string[]
}

/** Returns what is wrong with the limits in a config's `clients`, or `undefined` if they are valid. */
export function limitsProblem(clients: readonly Entry[]): string | undefined {
  const firsts = new Map<string, number>()
  for (const [index, { tokenHash, allow }] of clients.entries()) {
    const wrong = allow?.findIndex((it) => !isJob(it) && !Check(AllowedCall, it)) ?? -1
    if (wrong >= 0) {
      const expected = `${Object.keys(JOBS).join(', ')}, CONTRACT.METHOD, CONTRACT.* or *`
      return `invalid value at /clients/${index}/allow/${wrong}: must be ${expected}`
    }
    const first = firsts.get(tokenHash)
    if (first === undefined) firsts.set(tokenHash, index)
    // One entry would silently override the other's limits.
    else if ((allow ?? clients[first]?.allow) !== undefined)
      return `invalid value at /clients/${index}/tokenHash: /clients/${first} has the same token; keep one entry`
  }
  return undefined
}
