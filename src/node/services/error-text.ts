import { errorMessage } from '../../base/thrown.ts'

/** Describes what a program's function threw. */
export const textOf = (error: unknown): string => errorMessage(error, 'a value that is not an error')
