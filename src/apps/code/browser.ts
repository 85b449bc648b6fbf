/** What the dashboard uses of this application. Unlike `index.ts`, it loads no Node module. */

export { type CodeFile, provenCode } from './proven-code.ts'
