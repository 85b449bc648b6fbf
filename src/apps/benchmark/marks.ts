import type { Figures } from './results.ts'

/** A reason to distrust a run's figures. Tables show its text, and plots show its letter. */
interface Mark {
  readonly letter: string
  readonly text: string
  applies(figures: Figures): boolean | undefined
}

/** A run gets a warning mark if more than this share of its transactions were refused or unanswered. */
const FAILED_SHARE_MAX = 0.01

const MARKS: readonly Mark[] = [
  {
    letter: 'r',
    text: 'over 1 % refused or unanswered',
    applies: ({ done, refused, unanswered }) => refused + unanswered > FAILED_SHARE_MAX * (done + refused + unanswered),
  },
  { letter: 'b', text: 'the backlog grew', applies: (it) => it.backlog === 'grew' },
  { letter: 's', text: 'the backlog shrank, which raised the throughput', applies: (it) => it.backlog === 'shrank' },
  { letter: 'g', text: 'the load generator was the bottleneck', applies: (it) => it.generatorLimited },
  { letter: 'c', text: 'the cost was still falling', applies: (it) => it.costFalling },
  { letter: 'w', text: 'the replicas were not warm yet', applies: (it) => it.cold },
  { letter: 'm', text: 'the ledgers were in memory (tmpfs)', applies: (it) => it.inMemory },
]

/** Returns the marks that apply to at least one of these runs. */
export const marksOf = (all: readonly Figures[]): readonly Mark[] => MARKS.filter(({ applies }) => all.some(applies))
