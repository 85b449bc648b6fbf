export const profileProblem = (_file: Uint8Array): string | undefined => undefined
export const stackWarning = (_file: Uint8Array): string | undefined => undefined
