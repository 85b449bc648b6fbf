import type { ApprovalRecord } from '../../../src/contracts/pki/model.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { stateAddress } from '../address.ts'
import { entries, get } from '../replica.ts'
import { type TextKey, t } from '../texts.ts'
import { findInstruments, isNamed } from './instruments.ts'
import { type Findings, hasWords, isSame } from './match.ts'
import { findStations } from './stations.ts'

/** The kinds of things that the search box finds. Every text is tried as each kind, because ids can look like anything. */

/**
 * Maximum number of type approvals that the dashboard's search examines.
 * @limit approvals. Beyond the limit: The page says so, and adds those whose id begins with the text.
 */
const SEARCHED_APPROVALS_MAX = 2_000
/** The number of state keys that are offered for a prefix. */
const KEYS_MAX = 50
const STATE_KEY = /^(?=.{1,400}$)[a-z0-9][a-z0-9._-]*\//

async function instruments(text: string): Promise<Findings> {
  const found = await findInstruments(text)
  const matches = found.instruments.map((it) => ({
    href: `#/instrument/${encodeURIComponent(it.instrument)}`,
    label: it.instrument,
    detail: it.serial ? `${it.type}, ${t('serial')} ${it.serial}` : it.type,
    isExact: isNamed(text, it),
  }))
  return { matches, gaps: found.gaps }
}

async function approvals(text: string): Promise<Findings> {
  const first = await entries<ApprovalRecord>('pki/approvals/', SEARCHED_APPROVALS_MAX + 1)
  const isPartial = first.length > SEARCHED_APPROVALS_MAX
  const later = isPartial ? await entries<ApprovalRecord>(`pki/approvals/${text.slice(0, 96)}`, KEYS_MAX) : []
  const matches = [...new Map([...first, ...later].map(({ key, value }) => [key, value])).values()]
    .filter(({ approval, type }) => hasWords(text, approval, type))
    .map(({ approval, type }) => ({
      href: `#/approval/${encodeURIComponent(approval)}`,
      label: approval,
      detail: type,
      isExact: isSame(text, approval),
    }))
  return { matches, gaps: isPartial ? [t('searchedApprovals', { count: SEARCHED_APPROVALS_MAX })] : [] }
}

/** A height has no leading zeros, but may be grouped as the pages show it. */
async function blocks(text: string): Promise<Findings> {
  if (!/^[1-9](\d*|\d{0,2}([.,\s]\d{3})+)$/.test(text)) return { matches: [] }
  const height = Number(text.replaceAll(/\D/g, ''))
  const isFinal = height <= (await get<NodeStatus>('status')).finalized
  return { matches: isFinal ? [{ href: `#/block/${height}`, label: t('block', { height }), isExact: true }] : [] }
}

/** Only the transaction's own page can prove whether it exists. */
async function transactions(text: string): Promise<Findings> {
  const id = text.toLowerCase()
  return { matches: /^[0-9a-f]{64}$/.test(id) ? [{ href: `#/transaction/${id}`, label: id, isExact: true }] : [] }
}

async function stateKeys(text: string): Promise<Findings> {
  const found = STATE_KEY.test(text) ? await entries(text, KEYS_MAX + 1) : []
  return {
    matches: found
      .slice(0, KEYS_MAX)
      .map(({ key }) => ({ href: stateAddress(key), label: key, isExact: key === text })),
    gaps: found.length > KEYS_MAX ? [t('manyKeys', { count: KEYS_MAX })] : [],
  }
}

export const mayBeStateKey = (text: string): boolean => STATE_KEY.test(text)

export const KINDS: readonly (readonly [title: TextKey, find: (text: string) => Promise<Findings>])[] = [
  ['instruments', instruments],
  ['typeApprovals', approvals],
  ['foundStations', findStations],
  ['blocks', blocks],
  ['transactions', transactions],
  ['stateKeys', stateKeys],
]
