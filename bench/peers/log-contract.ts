/** Resolves to the bundled library, as it does for users. A variable keeps the compiler from looking into dist/. */
const entry = 'etalon/contracts'
const { defineLog }: typeof import('../../src/contracts/index.ts') = await import(entry)

export default defineLog({ name: 'commands' })
