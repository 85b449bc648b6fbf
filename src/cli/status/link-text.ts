import type { NodeStatus } from '../../node/api/index.ts'
import type { OperatedReplica } from '../../protocol/types/index.ts'

const REMEDY = 'Check the firewalls and addresses between them, with `etalon doctor` at both ends.'

const nameOf = ({ replica, organization }: OperatedReplica): string => `replica ${replica} of ${organization}`

/** Lists the voters that receive no messages from some of their peers, followed by a single remedy. */
export function linkSentences(states: readonly NodeStatus[]): readonly string[] {
  const sentences = states
    .flatMap(({ missingLinks = [] }) => missingLinks)
    .sort((a, b) => a.replica - b.replica)
    .map((voter) => `Missing link: ${nameOf(voter)} does not hear ${voter.unheard.map(nameOf).join(', ')}.`)
  return sentences.length === 0 ? [] : [...new Set(sentences), REMEDY]
}
