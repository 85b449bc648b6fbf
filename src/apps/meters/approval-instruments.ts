import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { PAGE_MAX } from '../../contracts/engine/argument-types.ts'
import type { ApprovalRecord } from '../../contracts/pki/model.ts'
import { defaultKey, standingOf } from '../../metrology/rules/pki/key-status.ts'
import { verifiedUntilMs } from '../../metrology/rules/pki/legal-life.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import { instrumentPages } from './instrument-pages.ts'
import { Registry } from './lists/registry.ts'
import { listRegister } from './register-list.ts'

/** Finds all instruments of a type approval, with any version of `pki`. */

export interface ApprovedInstrument {
  readonly instrument: string
  readonly serial: string | null
  readonly operator: string
  readonly status: string
  readonly verifiedUntilMs: TimeMs | null
}

interface ApprovedInstruments {
  /** Sorted by id. */
  readonly instruments: readonly ApprovedInstrument[]
  /** The number of instruments of the same type and manufacturer that name no approval. */
  readonly withoutApproval: number
}

interface Page extends ApprovedInstruments {
  readonly next: string | null
}

type PageReader = (position: { readonly after?: string }) => Promise<Page>

/** @param minHeight minimum height of every read, so that a lagging replica cannot leave out instruments */
export async function instrumentsOfApproval(
  client: CoreClient,
  record: ApprovalRecord,
  minHeight: Height,
): Promise<ApprovedInstruments> {
  const [keyed, keyless] = await Promise.all([
    withKeys(client, record, minHeight),
    withoutKeys(client, record.approval, minHeight),
  ])
  const instruments = [...keyed.instruments, ...keyless].sort((a, b) => (a.instrument < b.instrument ? -1 : 1))
  return { ...keyed, instruments }
}

/** Returns the instruments whose registers give exactly this text as the approval. Their status is the legal one. */
async function withoutKeys(client: CoreClient, approval: string, minHeight: Height): Promise<ApprovedInstrument[]> {
  try {
    // Only their ids contain `::`, which keeps the instruments with keys out of the answer.
    const { instruments } = await listRegister(client, { approval, search: '::', timeMs: Date.now() }, minHeight)
    return instruments
      .filter(({ registrar }) => registrar !== null)
      .map(({ instrument, serial, operator, status, untilMs }) => ({
        instrument,
        serial,
        operator: operator ?? '',
        status,
        verifiedUntilMs: untilMs,
      }))
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'runtime/unknown-query') return []
    throw error
  }
}

async function withKeys(client: CoreClient, record: ApprovalRecord, minHeight: Height): Promise<ApprovedInstruments> {
  const { approval } = record
  try {
    return await allPages((position) => client.query('pki', 'byApproval', { approval, ...position }, { minHeight }))
  } catch (error) {
    if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
    return await allPages(scanning(client, record, minHeight))
  }
}

async function allPages(read: PageReader): Promise<ApprovedInstruments> {
  const instruments: ApprovedInstrument[] = []
  let withoutApproval = 0
  for await (const page of instrumentPages(read)) {
    instruments.push(...page.instruments)
    withoutApproval += page.withoutApproval
  }
  return { instruments, withoutApproval }
}

/** Builds the pages from older queries, because versions before 2.3.0 lack `byApproval`. */
function scanning(client: CoreClient, { approval, type, manufacturer }: ApprovalRecord, minHeight: Height): PageReader {
  const registry = new Registry(client, minHeight, new AbortController().signal)
  return async (position) => {
    const page = await client.query('pki', 'instruments', { limit: PAGE_MAX, ...position }, { minHeight })
    // An instrument can name an approval only if its type and manufacturer match.
    const candidates = page.filter((it) => it.type === type && it.organization === manufacturer)
    const records = (await registry.records(candidates.map((it) => it.instrument))).filter((it) => it !== null)
    const instruments = records
      .filter((it) => it.approval === approval)
      .map((it) => ({
        instrument: it.instrument,
        serial: it.serial,
        operator: it.operator,
        status: standingOf(it, defaultKey(it)),
        verifiedUntilMs: verifiedUntilMs(it, Number.MAX_SAFE_INTEGER) ?? null,
      }))
    const withoutApproval = records.filter((it) => it.approval === null).length
    return { instruments, withoutApproval, next: page.at(-1)?.instrument ?? null }
  }
}
