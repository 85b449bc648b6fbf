import type { A } from './planted.js'
export type B = { a: A }
