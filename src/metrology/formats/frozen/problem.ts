/** What a parser returns for invalid input, instead of throwing: a human-readable description. */
export interface Problem {
  /** One sentence without a full stop. */
  readonly problem: string
}

export const isProblem = (it: object): it is Problem => 'problem' in it
