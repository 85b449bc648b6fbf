import { VERIFICATION } from './texts/verification.js'
import { TEXTS, translator } from './texts.js'

/** Returns a text of the verification page. Its own texts are kept apart, so that the dashboard does not load them. */
export const t = translator({ ...TEXTS, ...VERIFICATION })
