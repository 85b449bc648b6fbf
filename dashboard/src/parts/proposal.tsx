import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { LANGUAGES } from '../../../src/apps/bills/index.ts'
import {
  describeProposal,
  PHRASES,
  type Phrase,
  type ProposalDescription,
  ProvenProposals,
  phraseText,
} from '../../../src/apps/proposals/index.ts'
import { escaped } from '../../../src/base/visible-text.ts'
import { governanceKeys, type ProposalRecord, type RegisterRecord } from '../../../src/contracts/governance/model.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { formatTime } from '../format.ts'
import { useCurrent, useData } from '../live.ts'
import { nameOf, nameWithId } from '../names.ts'
import { verifyingClient } from '../proofs.ts'
import { TRANSLATED_PHRASES } from '../proposal-phrases.ts'
import { entries } from '../replica.ts'
import { currentLanguage, t } from '../texts.ts'
import { Card } from './card.tsx'
import { ContractCode } from './contract-code.tsx'
import { Loaded } from './loaded.tsx'
import { Mark } from './mark.tsx'
import { VoteCommands } from './vote-commands.tsx'

interface Described {
  readonly record: ProposalRecord
  readonly description: ProposalDescription
}

const column = LANGUAGES.indexOf(currentLanguage()) - 1

/** Names the organizations of a phrase. An applicant has no name on the ledger yet, and its phrase gives its own. */
function named({ key, values }: Phrase): Phrase {
  const names = ['organization', 'proposer'].flatMap((it) =>
    typeof values[it] === 'string' && key !== 'admit' ? [[it, nameWithId(values[it])]] : [],
  )
  return { key, values: { ...values, ...Object.fromEntries(names) } }
}

const text = (phrase: Phrase): string =>
  phraseText(named(phrase), (key) => TRANSLATED_PHRASES[key][column] ?? PHRASES[key])

export const proposalAddress = (id: number): string => `#/governance/${id}`

const proposals = async (): Promise<ProvenProposals> => ProvenProposals.open(await verifyingClient())

async function described(proven: ProvenProposals, record: ProposalRecord, nowMs: number): Promise<Described> {
  const isOpen = record.status === 'open' && record.expiresMs >= nowMs
  return { record, description: describeProposal(record, isOpen ? await proven.facts(record.changes) : undefined) }
}

async function loadProposal(id: number): Promise<Described> {
  const proven = await proposals()
  const record = await proven.proposal(id)
  if (record === undefined) throw new Error(t('unknownProposal', { id }))
  return described(proven, record, Date.now())
}

/** Shows what one proposal does, from proofs that the browser checks. */
export function ProvenProposal({ id }: { readonly id: number }) {
  return <Loaded of={useData(() => loadProposal(id), id)}>{(it) => <Description {...it} />}</Loaded>
}

/** How often a summary checks its proofs again. Its warnings depend on the state. */
const SUMMARY_MS = 60_000

/** Says in one sentence what a proposal changes, and adds its warnings. */
export function ProposalSummary({ id }: { readonly id: number }) {
  return (
    <Loaded of={useCurrent(() => loadProposal(id), id, SUMMARY_MS)}>
      {({ record, description: { changes, warnings } }) => (
        <>
          <strong>
            {t('proposes', {
              organization: nameOf(record.organization),
              changes: changes.map(({ summary }) => text(summary)).join('; '),
            })}
          </strong>
          {warnings.map((warning) => ` ${t('proposalWarning', { warning: text(warning) })}`)}
        </>
      )}
    </Loaded>
  )
}

/** Shows what each open proposal does, or nothing if there is none. */
export function OpenProposals(properties: {
  readonly status: NodeStatus | undefined
  readonly tally: (id: number) => ComponentChildren
}) {
  const { status, tally } = properties
  const nowMs = Math.max(Date.now(), status?.timeMs ?? 0)
  // The unproven register only says when to check the proofs again.
  const register = useCurrent(() => entries<RegisterRecord>(governanceKeys.register, 1), '').data?.[0]?.value
  const ids = (register?.open ?? []).filter(({ expiresMs }) => expiresMs >= nowMs).map(({ id }) => id)
  const loaded = useData(async () => {
    if (ids.length === 0) return []
    const proven = await proposals()
    const all: Described[] = []
    for (const record of await proven.list('open')) {
      if (record.expiresMs >= nowMs) all.push(await described(proven, record, nowMs))
    }
    return all
  }, `${ids} ${register?.proposals} ${register?.view}`)
  if (ids.length === 0) return null
  return (
    <Card title={t('openProposals')} note={t('openProposalsNote')}>
      <Loaded of={loaded}>
        {(all) =>
          all.map(({ record, description }) => (
            <article key={record.id} class="proposal">
              <h3>
                <a href={proposalAddress(record.id)}>
                  {t('proposalBy', {
                    id: record.id,
                    organization: nameOf(record.organization),
                    time: formatTime(record.expiresMs),
                  })}
                </a>
              </h3>
              <Description record={record} description={description} />
              {tally(record.id)}
              <YourVote id={record.id} status={status} />
            </article>
          ))
        }
      </Loaded>
    </Card>
  )
}

/** Says that this replica's organization has yet to vote, and how. Another organization's admin may be reading too. */
export function YourVote({ id, status }: { readonly id: number; readonly status: NodeStatus | undefined }) {
  return (
    <>
      {status?.awaitingVote.some(({ proposal }) => proposal === id) ? (
        <p class="wraps">
          <Mark>{t('proposalAwaits', { organization: nameOf(status.organization) })}</Mark>
        </p>
      ) : null}
      <VoteCommands proposal={id} />
    </>
  )
}

function Description({ record, description: { changes, quorum, warnings } }: Described) {
  return (
    <div class="proposed">
      {changes.map(({ summary, details }, at) => {
        const change = record.changes[at]
        return (
          <div key={at}>
            <strong>{text(summary)}</strong>
            <ul>
              {details.map((detail, line) => (
                <li key={line}>{text(detail)}</li>
              ))}
            </ul>
            {change?.kind === 'code' ? <Code hash={change.code} /> : null}
          </div>
        )
      })}
      {quorum === undefined ? null : <p>{t('proposalQuorum', { effect: text(quorum) })}</p>}
      {warnings.map((warning, at) => (
        <p key={at}>
          <Mark isWarning>{t('proposalWarning', { warning: text(warning) })}</Mark>
        </p>
      ))}
      <p class="note">
        {t('proposalTitle')} <q>{escaped(record.title)}</q>
      </p>
    </div>
  )
}

/** Code files are large, so one is loaded only on request. */
function Code({ hash }: { readonly hash: string }) {
  const [isOpen, setOpen] = useState(false)
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t('proposalCode')}</summary>
      {isOpen ? <ContractCode hash={hash} /> : null}
    </details>
  )
}
