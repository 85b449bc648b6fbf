import type { TimeMs } from '../../protocol/types/index.ts'
import { aheadText, BLOCK_TIME_REMEDY, blockTimeEffects } from '../../replica/status/block-time-text.ts'
import { BLOCK_TIME_AHEAD_MS_MAX } from '../../replica/status/timing.ts'
import type { Finding } from './finding.ts'

/** It is only a warning, because the network keeps working, and the condition can last as long as the lead. */
const warning = (text: string): Finding => ({
  what: 'time',
  isGood: true,
  isWarning: true,
  text,
  remedy: BLOCK_TIME_REMEDY,
})

/** Reports a lead that a running replica has confirmed against its peers' clocks. */
export const confirmedBlockTimeFinding = (blockMs: TimeMs, aheadMs: number): Finding =>
  warning(`block time is ${aheadText(aheadMs)} ahead of the replicas' clocks. ${blockTimeEffects(blockMs)}`)

/** Compares block time with one clock, which cannot show which of the two is wrong. */
export function blockTimeFindings(blockMs: TimeMs, clockMs: TimeMs): readonly Finding[] {
  const aheadMs = blockMs - clockMs
  const isAhead = aheadMs > BLOCK_TIME_AHEAD_MS_MAX
  if (!isAhead) return []
  const fact = `block time is ${aheadText(aheadMs)} ahead of this machine's clock`
  return [warning(`${fact}: either this clock is behind, or blocks were misdated. ${blockTimeEffects(blockMs)}`)]
}
