import { VERIFICATION } from './texts/verification.ts'
import { TEXTS, translator } from './texts.ts'

/** Returns a text of the verification page. Its own texts are kept apart, so that the dashboard does not load them. */
export const t = translator({ ...TEXTS, ...VERIFICATION })
