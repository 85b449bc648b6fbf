import type { NodeStatus } from '../../node/api/index.ts'
import { sizeText } from '../text/size-text.ts'

const REMEDY = 'Send less, reduce other traffic on the line, or get a faster one (see docs/reference/sizing.md).'

const MODES = { whole: '', compressed: ' compressed', spread: ' in pieces' } as const

/** Lists each replica whose uplink is the bottleneck, followed by a single remedy. */
export function uplinkSentences(states: readonly NodeStatus[]): readonly string[] {
  const sentences = states.flatMap(({ organization, replica, uplink }) => {
    if (uplink?.limited !== true) return []
    const mbit = (uplink.bytesPerS / 125_000).toFixed(1)
    const how = MODES[uplink.mode]
    const facts = `it sends transactions${how} at ${mbit} Mbit/s, with ${sizeText(uplink.queuedBytes)} waiting`
    return `Replica ${replica} of ${organization} is limited by its uplink: ${facts}.`
  })
  return sentences.length === 0 ? [] : [...sentences, REMEDY]
}
