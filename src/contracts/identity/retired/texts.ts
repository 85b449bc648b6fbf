import type { FormerTexts } from '../../engine/version-table.ts'

export const FORMER_TEXTS: readonly FormerTexts[] = [
  {
    until: '2.0.0',
    summaries: {
      enroll: "Enrolls a new member with a key in the caller's organization. Names and keys cannot be reused.",
    },
  },
]
