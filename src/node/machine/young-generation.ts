import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/** Maximum size of one of V8's two semi-spaces, in bytes. Node 24 would let each grow to 64 MiB. */
const SEMI_SPACE_BYTES = 32 * 1024 * 1024

/**
 * Limits V8's young generation, unless the operator has sized it. A larger one costs memory and saves no time.
 * `--max-semi-space-size` has no effect once V8 runs, so this switches growth off and on as the size changes.
 */
export function limitYoungGeneration(): void {
  if (/semi.space/.test([...process.execArgv, process.env.NODE_OPTIONS].join())) return
  let mayGrow = true
  const check = (): void => {
    const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')
    if (space === undefined) return
    // Compare with 75 % of the maximum. The usable size is slightly below the nominal one, and each growth step doubles
    // it, so this threshold separates the maximum from the step before it.
    const isSmall = space.space_used_size + space.space_available_size < 0.75 * SEMI_SPACE_BYTES
    if (isSmall !== mayGrow) setFlagsFromString(`--semi-space-growth-factor=${isSmall ? 2 : 1}`)
    mayGrow = isSmall
  }
  check()
  new PerformanceObserver(check).observe({ type: 'gc' })
}
