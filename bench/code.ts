import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { buildCode } from '../src/apps/code/build.ts'
import { nativeSuite } from '../src/base/crypto/native.ts'
import { DEPLOYED_MAX } from '../src/contracts/code/deployed-contract.ts'
import { uploadCalls } from '../src/contracts/code/store.ts'
import { TestNetwork } from '../src/contracts/index.ts'
import { EtalonClient, readMemberKey } from '../src/entries/client.ts'
import { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import { cpuMicrosOf, median, rounded, verifyMicros } from './figures.ts'
import { familyMicros } from './process-family.ts'

/** What deployed code costs, and what a hostile member can do with it. bench/README.md describes the methods. */

const IMPORTS = "import { Count, defineContract, Name, table } from 'etalon/contracts'\n"
const BANK = `const accounts = table('accounts')
export default defineContract({ name: 'bank', methods: { transfer: { args: { from: Name, to: Name, cents: Count },
  handler(ctx, { from, to, cents }) {
    const payer = accounts.get(ctx.state, from) ?? { cents: 1e9 }
    if (payer.cents < cents) ctx.refuse('bank/too-little', from)
    accounts.set(ctx.state, from, { cents: payer.cents - cents })
    accounts.set(ctx.state, to, { cents: (accounts.get(ctx.state, to)?.cents ?? 1e9) + cents })
  } } } })`
/** The cheapest kind of fuel, and the dearest that is known. */
const BURNS = { loop: 'for (;;);', pow: 'for (let i = 0, x = 0; ; i++) x += Math.pow(1.0001, i % 999) + Math.sin(i)' }
const burner = (burn: string): string => `const handler = () => { ${burn} }
export default defineContract({ name: 'burner', methods: { burn: { cost: 500, handler } }, queries: { ask: { handler } } })`
/** Fills most of the memory that loaded code may occupy. */
const large = (n: number): string => `const filled = new Int32Array(640_000).fill(${n + 1})
export default defineContract({ name: 'large-${n}', methods: { look: { handler: () => filled[7] } } })`

const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-code-'))
let files = 0

function sourceFile(source: string): string {
  files += 1
  const path = join(folder, `source-${files}.mjs`)
  writeFileSync(path, IMPORTS + source)
  return path
}

async function startCluster(modules: readonly string[], deployed: readonly string[]) {
  files += 1
  const cluster = await LocalCluster.prepare({ folder: join(folder, `network-${files}`), replicas: 4, modules })
  const replicas = await cluster.start()
  const clientOf = (organization: string, urls = replicas.map(({ url }) => url)): EtalonClient => {
    const identity = readMemberKey(readFileSync(cluster.adminKeyFile(organization), 'utf8'))
    return new EtalonClient({ genesis: cluster.genesis, urls, identity, suite: nativeSuite })
  }
  for (const path of deployed) {
    const { text, hash: code, declaration } = await buildCode(path)
    for (const part of uploadCalls(text, code)) await clientOf('nmi').submit('governance', 'upload', part)
    const changes = [{ kind: 'code', contract: declaration.name, version: '1.0.0', code }] as const
    const { result } = await clientOf('nmi').submit('governance', 'propose', {
      title: 'Code',
      changes,
      expiresMs: Date.now() + 600_000,
    })
    for (const voter of ['nmi', 'maker', 'utility'])
      await clientOf(voter).submit('governance', 'vote', { proposal: result?.proposal ?? 0, approve: true })
  }
  return { cluster, replicas, clientOf }
}

/** Two networks run at once, and take turns with the same bursts of transfers. */
async function transfers(seconds: number): Promise<object> {
  const bank = sourceFile(BANK)
  const networks = [await startCluster([bank], []), await startCluster([], [bank])]
  const burst = ({ cluster, replicas }: (typeof networks)[number]) =>
    Promise.all(
      replicas.flatMap(({ url, organization }) =>
        Array.from({ length: 50 }, async (_, n) => {
          const headers = { authorization: `Bearer ${cluster.token(organization)}`, 'content-type': 'application/json' }
          const body = JSON.stringify({ from: `${organization}-${n}`, to: `shop-${n}`, cents: 1 })
          const answer = await fetch(`${url}/v1/calls/bank/transfer`, { method: 'POST', headers, body })
          const text = await answer.text()
          if (JSON.parse(text).status !== 'done') throw new Error(`a transfer failed: ${text}`)
        }),
      ),
    )
  const cpu = (): readonly number[] =>
    networks.map(({ replicas }) => replicas.reduce((sum, { pid }) => sum + familyMicros(pid), 0))
  const run = async (forSeconds: number) => {
    const [before, verify] = [cpu(), [] as number[]]
    let count = 0
    for (const endMs = Date.now() + forSeconds * 1_000; Date.now() < endMs; count += 200) {
      for (const network of networks) await burst(network)
      verify.push(verifyMicros())
    }
    const [trustedV = 0, deployedV = 0] = cpu().map(
      (after, i) => (after - (before[i] ?? 0)) / count / 4 / median(verify),
    )
    return {
      transfers: count,
      verifyMicros: rounded(median(verify)),
      trustedV: rounded(trustedV),
      deployedV: rounded(deployedV),
    }
  }
  try {
    await run(seconds)
    return await run(seconds)
  } finally {
    await Promise.all(networks.map(({ cluster }) => cluster.stop()))
  }
}

/** One member burns fuel through every replica, strangers burn it in queries, and another member makes ordinary calls. */
async function hostile(burn: string, seconds: number): Promise<object> {
  const { cluster, replicas, clientOf } = await startCluster([], [sourceFile(BANK), sourceFile(burner(burn))])
  const regency = async (): Promise<number> => Number((await clientOf('nmi').status()).regency)
  const counts = { burned: 0, burningQueries: 0, failedOfOthers: 0 }
  const waitsMs: number[] = []
  try {
    const before = await regency()
    const endMs = Date.now() + seconds * 1_000
    const repeat = async (work: () => Promise<unknown>): Promise<void> => {
      while (Date.now() < endMs) await work()
    }
    const attacks = replicas.flatMap(({ url }) =>
      Array.from({ length: 8 }, () => {
        const attacker = clientOf('maker', [url])
        const call = async (): Promise<void> => {
          const receipt = await attacker.submit('burner', 'burn', {}).catch(() => setTimeout(50))
          if (receipt?.detail.includes('fuel') === true) counts.burned += 1
        }
        const query = async (): Promise<void> => {
          const answer = await fetch(`${url}/v1/query/burner/ask`, { method: 'POST' })
          if ((await answer.text()).includes('fuel')) counts.burningQueries += 1
        }
        return Promise.all([repeat(call), repeat(query)])
      }),
    )
    const others = replicas.map(({ url }) => {
      const client = clientOf('utility', [url])
      return repeat(async () => {
        const startMs = performance.now()
        const receipt = await client.submit('bank', 'transfer', { from: 'a', to: 'b', cents: 1 }).catch(() => undefined)
        if (receipt?.status === 'done') waitsMs.push(performance.now() - startMs)
        else counts.failedOfOthers += 1
        await setTimeout(100)
      })
    })
    await Promise.all([...attacks, ...others])
    const waits = { medianWaitMs: Math.round(median(waitsMs)), longestWaitMs: Math.round(Math.max(...waitsMs)) }
    return { ...counts, doneOfOthers: waitsMs.length, ...waits, leaderChanges: (await regency()) - before }
  } finally {
    await cluster.stop()
  }
}

/** The most contracts that a network may deploy, each nearly as large as it may be, called in turn. */
async function inTurn(): Promise<object> {
  const texts: string[] = []
  for (let n = 0; n < DEPLOYED_MAX; n++) texts.push((await buildCode(sourceFile(large(n)))).text)
  const network = new TestNetwork(texts)
  const before = process.memoryUsage().arrayBuffers
  const round = (): void => {
    for (const n of texts.keys()) {
      const { result, detail } = network.submit('nmi', `large-${n}`, 'look', {})
      if (result !== n + 1) throw new Error(`large-${n} answered ${result} ${detail}`)
    }
  }
  const firstCallMicros = Math.round(cpuMicrosOf(round) / DEPLOYED_MAX)
  const callMicros = Math.round(median(Array.from({ length: 20 }, () => cpuMicrosOf(round))) / DEPLOYED_MAX)
  const addedMiB = Math.round((process.memoryUsage().arrayBuffers - before) / 2 ** 20)
  return { contracts: DEPLOYED_MAX, firstCallMicros, callMicros, addedMiB }
}

export async function benchCode({ seconds }: { readonly seconds: number }): Promise<object> {
  try {
    return {
      transfer: await transfers(seconds),
      hostile: { loop: await hostile(BURNS.loop, seconds), pow: await hostile(BURNS.pow, seconds) },
      inTurn: await inTurn(),
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
