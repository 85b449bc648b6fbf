/** The result of every parser in this folder when the input is invalid: a description for people. No parser throws. */
export interface Problem {
  /** One sentence without a full stop. */
  readonly problem: string
}

export const isProblem = (it: object): it is Problem => 'problem' in it
