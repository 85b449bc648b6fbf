import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../../src/base/compiled-file.ts'
import { Random } from '../../../src/base/random.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import contract from './contract.ts'
import { Invoice, VALIDITY_MS } from './invoice.ts'
import { type Access, PAYER_KINDS, PayerProcess } from './payer-process.ts'

export interface InvoiceOptions {
  readonly count: number
  /** Without idempotency keys, the campaign must find double payments. */
  readonly keys: boolean
  readonly seed: number
  readonly signal: AbortSignal
}

export interface InvoiceResult {
  readonly invoices: number
  readonly paidOnce: number
  readonly paidRepeatedly: number
  /** Invoices whose payer never got a receipt. */
  readonly unsettled: number
  /** Paid invoices for which a last retry, long after the deadline, did not return the first receipt. */
  readonly forgotten: number
  readonly kills: number
  /** How the attempts ended, by payer. It leaves out those last retries. */
  readonly attempts: Readonly<Record<string, Readonly<Record<string, number>>>>
}

type Victim = Pick<PayerProcess, 'kill'> & { start(): Promise<unknown> }
type Say = (text: string) => void

/** The voters that run on their own. The `node` payer embeds the remaining one. */
const STANDALONE = [0, 1, 2]
const EMBEDDED = 3
const DEDUP_WINDOW_MS = 40_000
/** Validity of the calls that an outage must outlast. */
const SHORT_VALIDITY_MS = 5_000
const INVOICES_PER_ROUND = 100
/** A round's payments start within this period. */
const SPREAD_MS = 1_500
const ROUND_TIMEOUT_MS = 180_000

/** Pays invoices through every interface while payers and replicas are killed, and counts the payments on the ledger. */
export async function runInvoices(options: InvoiceOptions, say: Say): Promise<InvoiceResult> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-invoices-'))
  const cluster = await LocalCluster.prepare({
    folder,
    replicas: 4,
    modules: [fileURLToPath(compiledFile('bench/chaos/invoices/contract.js'))],
    parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
    config: { verifyWorkers: 0 },
  })
  let payers: readonly PayerProcess[] = []
  try {
    await Promise.all(STANDALONE.map((id) => cluster.startReplica(id)))
    const access = accessOf(cluster)
    payers = PAYER_KINDS.map((kind) => new PayerProcess(kind, access))
    await startAll(payers)
    const invoices = Array.from(
      { length: options.count },
      (_, n) => new Invoice(`invoice-${n}`, payers[n % payers.length] as PayerProcess, options.keys),
    )
    const kills = await payAll(invoices, faultsOf(cluster, payers), options, say)
    const attempts = countAttempts(invoices)
    // By then, every call that is still pending has expired.
    await sleep(DEDUP_WINDOW_MS)
    const forgotten = options.keys ? await countForgotten(invoices, options.signal) : 0
    const payments = await readPayments(new EtalonClient({ genesis: cluster.genesis, urls: access.urls }), invoices)
    return {
      invoices: invoices.length,
      paidOnce: payments.filter((count) => count === 1).length,
      paidRepeatedly: payments.filter((count) => count > 1).length,
      unsettled: invoices.filter(({ transaction }) => transaction === undefined).length,
      forgotten,
      kills,
      attempts,
    }
  } finally {
    await Promise.all([cluster.stop('SIGKILL'), ...payers.map((payer) => payer.kill())])
    rmSync(folder, { recursive: true, force: true })
  }
}

function accessOf(cluster: LocalCluster): Access {
  const organizationOf = (id: number): string => cluster.genesis.replicas[id]?.organization ?? ''
  return {
    genesisFile: join(cluster.folder, 'genesis.json'),
    keyFile: cluster.adminKeyFile(organizationOf(1)),
    configFile: join(cluster.folder, organizationOf(EMBEDDED), 'config.json'),
    urls: cluster.running().map(({ url }) => url),
    token: cluster.token(organizationOf(0)),
  }
}

/** Waits for every start even if one fails, so that no process escapes the clean-up. */
async function startAll(victims: readonly Victim[]): Promise<void> {
  const starts = victims.map((it) => it.start())
  await Promise.allSettled(starts)
  await Promise.all(starts)
}

type Fault = readonly [name: string, victims: readonly Victim[]]

/** Their number is odd, so that each alternates between a short and a long outage. */
function faultsOf(cluster: LocalCluster, payers: readonly PayerProcess[]): readonly Fault[] {
  const replicas = STANDALONE.map((id) => ({
    kill: () => cluster.stopReplica(id, 'SIGKILL'),
    start: () => cluster.startReplica(id),
  }))
  return [
    ['the payers', payers],
    ['every process', [...payers, ...replicas]],
    ["the HTTP payer's replica", replicas.slice(0, 1)],
    ['three replicas', replicas],
    ['the payers and two replicas', [...payers, ...replicas.slice(1)]],
  ]
}

function roundsOf(invoices: readonly Invoice[]): readonly (readonly Invoice[])[] {
  const length = Math.ceil(invoices.length / INVOICES_PER_ROUND)
  return Array.from({ length }, (_, n) => invoices.slice(n * INVOICES_PER_ROUND, (n + 1) * INVOICES_PER_ROUND))
}

/** Runs work until it ends, times out or is interrupted. Returns whether it ended. */
async function finishes(interrupt: AbortSignal, work: (signal: AbortSignal) => Promise<unknown>): Promise<boolean> {
  const end = new AbortController()
  const signal = AbortSignal.any([interrupt, end.signal])
  const timeout = sleep(ROUND_TIMEOUT_MS, false, { signal }).catch(() => false)
  return Promise.race([work(signal).then(() => true), timeout]).finally(() => end.abort())
}

/** Injects one fault in the middle of each round. Returns the number of killed processes. */
async function payAll(
  invoices: readonly Invoice[],
  faults: readonly Fault[],
  { seed, signal: interrupt }: InvoiceOptions,
  say: Say,
): Promise<number> {
  const random = new Random(seed)
  let kills = 0
  for (const [number, round] of roundsOf(invoices).entries()) {
    const [name, victims] = faults[number % faults.length] as Fault
    const isLong = number % 2 === 1
    const validityMs = isLong ? SHORT_VALIDITY_MS : VALIDITY_MS
    say(`round ${number + 1}: killing ${name}${isLong ? ' until the calls have expired' : ''}`)
    const strike = async (): Promise<void> => {
      await sleep(SPREAD_MS / 3 + random.below(SPREAD_MS / 2))
      await Promise.all(victims.map((it) => it.kill()))
      kills += victims.length
      if (isLong) await sleep(validityMs + SPREAD_MS)
      await startAll(victims)
    }
    const fault = strike()
    const isPaid = await finishes(interrupt, (signal) =>
      Promise.all([fault, ...round.map((it) => sleep(random.below(SPREAD_MS)).then(() => it.pay(validityMs, signal)))]),
    )
    await fault
    if (!isPaid) break
  }
  return kills
}

async function countForgotten(invoices: readonly Invoice[], interrupt: AbortSignal): Promise<number> {
  const unconfirmed = new Set(invoices.filter(({ transaction }) => transaction !== undefined))
  const confirm = async (invoice: Invoice, signal: AbortSignal): Promise<void> => {
    if ((await invoice.settle(signal)) === invoice.transaction) unconfirmed.delete(invoice)
  }
  await finishes(interrupt, async (signal) => {
    for (const round of roundsOf([...unconfirmed])) await Promise.all(round.map((it) => confirm(it, signal)))
  })
  return unconfirmed.size
}

async function readPayments(client: EtalonClient, invoices: readonly Invoice[]): Promise<readonly number[]> {
  const { payments } = client.contract(contract)
  const minHeight = await client.height()
  const counts: number[] = []
  for (const { id } of invoices) counts.push(await payments({ invoice: id }, { minHeight }))
  return counts
}

function countAttempts(invoices: readonly Invoice[]): InvoiceResult['attempts'] {
  const byPayer: Record<string, Record<string, number>> = {}
  for (const { payer, attempts } of invoices) {
    const counts = byPayer[payer.kind] ?? {}
    for (const ending of attempts) counts[ending] = (counts[ending] ?? 0) + 1
    byPayer[payer.kind] = counts
  }
  return byPayer
}
