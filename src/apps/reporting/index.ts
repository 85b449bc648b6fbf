/** Progress messages, and the parts of HTML reports. */

export { fields, html, list, section, table, webPage } from './page.ts'
export { atMostEvery, type Say, timeLeft } from './progress.ts'
