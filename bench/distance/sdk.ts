// Runs one task with the TypeScript SDK: `sdk.js TASK KEY-FILE COUNT ARGUMENT`. It fails unless it gets COUNT items.
import { readFileSync } from 'node:fs'

/** Resolves to the bundled library, as it does for users. A variable keeps the compiler from looking into dist/. */
const entry = 'etalon/client'
const sdk: typeof import('../../src/entries/client.ts') = await import(entry)

const [task = '', keyFile = '', countText, argument = ''] = process.argv.slice(2)
const count = Number(countText)
const client = new sdk.EtalonClient({
  genesis: sdk.parseGenesis(readFileSync(process.env.ETALON_GENESIS ?? '', 'utf8')),
  urls: process.env.ETALON_URL?.split(' ') ?? [],
  identity: sdk.readMemberKey(readFileSync(keyFile, 'utf8')),
})

async function take(items: AsyncIterable<unknown>): Promise<number> {
  let taken = 0
  for await (const _ of items) if (++taken === count) break
  return taken
}

async function atOnce(submit: (text: string) => Promise<{ readonly status: string }>): Promise<number> {
  const receipts = await Promise.all(Array.from({ length: count }, (_, i) => submit(`${i}`)))
  return receipts.filter(({ status }) => status === 'done').length
}

async function* register(): AsyncGenerator<unknown> {
  for (let position = {}; ;) {
    const page = await client.query('pki', 'register', {
      timeMs: Date.now(),
      registrar: argument,
      limit: 10_000,
      ...position,
    })
    yield* page.instruments
    if (page.next === null) return
    position = { after: page.next }
  }
}

const TASKS: Readonly<Record<string, () => Promise<number>>> = {
  blocks: () => take(client.blocks({ from: Number(argument), to: Number(argument) + count - 1 })),
  follow: () => take(client.blocks(Number(argument))),
  readings: () => take(sdk.anchoredRecords(client, argument)),
  entries: () => take(sdk.listLog(client, { by: 'subject', name: argument })),
  register: () => take(register()),
  submit: () => atOnce((payload) => client.submit('logbook', 'append', { category: 'sdk', subject: 'burst', payload })),
  commands: () => atOnce((text) => client.log(argument).submit(new TextEncoder().encode(text))),
}

const found = await TASKS[task]?.()
if (found !== count) throw new Error(`${task} gave ${found} items, not ${count}`)
