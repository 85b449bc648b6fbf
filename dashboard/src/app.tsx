import type { JSX } from 'preact'
import { useEffect, useErrorBoundary } from 'preact/hooks'
import type { OrganizationRecord } from '../../src/contracts/identity/records.js'
import type { NodeStatus } from '../../src/node/api/responses.js'
import type { Genesis } from '../../src/protocol/types/index.js'
import { useAddress } from './address.js'
import { formatTime } from './format.js'
import { type Live, needsSignIn, useCurrent, useLive } from './live.js'
import { nameOf, setNames } from './names.js'
import { ApiPage } from './pages/api.js'
import { ApprovalPage } from './pages/approval.js'
import { BlockPage } from './pages/block.js'
import { BlocksPage, OlderBlocksPage } from './pages/blocks.js'
import { ContractsPage } from './pages/contracts.js'
import { FuelPage } from './pages/fuel.js'
import { GovernancePage } from './pages/governance.js'
import { HomePage } from './pages/home.js'
import { InstrumentPage } from './pages/instrument.js'
import { InstrumentsPage } from './pages/instruments.js'
import { LogbookPage } from './pages/logbook.js'
import { MeasuringPage } from './pages/measuring.js'
import { NetworkPage } from './pages/network.js'
import { OrganizationsPage } from './pages/organizations.js'
import { PrivacyPage } from './pages/privacy.js'
import { ProposalPage } from './pages/proposal.js'
import { SearchPage } from './pages/search.js'
import { SignInPage } from './pages/sign-in.js'
import { StatePage } from './pages/state.js'
import { TransactionPage } from './pages/transaction.js'
import { Header } from './parts/header.js'
import { Verdict } from './parts/verdict.js'
import { entries, get } from './replica.js'
import { t } from './texts.js'

const isHeight = (text: string): boolean => /^\d{1,15}$/.test(text)

const PAGES: Readonly<Record<string, (live: Live, argument: string, status: NodeStatus) => JSX.Element>> = {
  home: (live, _, status) => <HomePage live={live} status={status} />,
  network: (live) => <NetworkPage live={live} />,
  blocks: (live, below) => (isHeight(below) ? <OlderBlocksPage below={Number(below)} /> : <BlocksPage live={live} />),
  block: (_, height) =>
    isHeight(height) ? <BlockPage height={height} /> : <Verdict text={t('noHeight', { height })} />,
  transaction: (_, id) => <TransactionPage id={id} />,
  instruments: () => <InstrumentsPage />,
  instrument: (live, id) => <InstrumentPage id={id} live={live} />,
  approval: (_, id) => <ApprovalPage id={id} />,
  fuel: (_, view) => <FuelPage view={view} />,
  measuring: () => <MeasuringPage />,
  logbook: () => <LogbookPage />,
  privacy: () => <PrivacyPage />,
  governance: (live, id) => (id === '' ? <GovernancePage live={live} /> : <ProposalPage id={id} live={live} />),
  search: (_, text) => <SearchPage text={text.trim()} />,
  state: (_, key) => <StatePage stateKey={key} />,
  organizations: () => <OrganizationsPage />,
  contracts: (_, name) => <ContractsPage contract={name} />,
  api: () => <ApiPage />,
}

export function App() {
  const live = useLive()
  const { page: asked, argument } = useAddress()
  const page = Object.hasOwn(PAGES, asked) ? asked : 'home'
  const hasNames = useNames(live.status)
  return (
    <>
      <Header network={live.status?.network} page={page} />
      <main
        key={`${page}/${argument}`}
        class={live.isReachable && live.status?.stale === undefined ? undefined : 'stale'}
      >
        <Page live={live} page={page} argument={argument} hasNames={hasNames} />
      </main>
    </>
  )
}

const NAMES_MS = 60_000
/** A replica in trouble may still give its status, so the pages wait only this long for the names. */
const NAMES_WAIT_MS = 10_000

/** Somebody who has not signed in may read only the genesis, which names the founders. */
async function loadNames(isSignedOut: boolean): Promise<void> {
  if (isSignedOut) return setNames((await get<Genesis>('genesis')).organizations)
  setNames((await entries<OrganizationRecord>('identity/organizations/')).map(({ value }) => value))
}

/** Loads the organizations' names. Returns whether the first attempt has ended. After a failure, pages show ids. */
function useNames(status: NodeStatus | undefined): boolean {
  const isSignedOut = status && needsSignIn(status)
  const load = async (): Promise<boolean> => {
    if (isSignedOut === undefined) return false
    await Promise.race([loadNames(isSignedOut), new Promise((resolve) => setTimeout(resolve, NAMES_WAIT_MS))])
    return true
  }
  const { data, error } = useCurrent(load, isSignedOut, NAMES_MS)
  return data === true || error !== undefined
}

/** Pages whose entire content is verified in the browser. All other pages show a note that they are unproven. */
const PROVEN = ['transaction', 'state']

function Page(properties: {
  readonly live: Live
  readonly page: string
  readonly argument: string
  readonly hasNames: boolean
}) {
  const { live, page, argument, hasNames } = properties
  const { status, isReachable, answeredMs } = live
  const [error, retry] = useErrorBoundary()
  // Other filters may work.
  useEffect(() => {
    if (error === undefined) return undefined
    addEventListener('hashchange', retry)
    return () => removeEventListener('hashchange', retry)
  }, [error])
  if (error !== undefined) return <Verdict isGood={false} text={t('pageFailed')} note={t('pageFailedNote')} />
  if (status === undefined) return <p class="note">{t(isReachable ? 'loading' : 'unreachable')}</p>
  const isSignedOut = needsSignIn(status)
  if (isSignedOut && page !== 'instrument') return <SignInPage />
  if (!hasNames && isReachable) return <p class="note">{t('loading')}</p>
  // An instrument's page begins with its answer, which includes the notices below.
  if (page === 'instrument') return PAGES[page]?.(live, argument, status)
  return (
    <>
      {PROVEN.includes(page) ? null : (
        <p class="note unproven">{t('unproven', { organization: nameOf(status.organization) })}</p>
      )}
      {isReachable ? null : (
        <Verdict isGood={false} text={t('unreachable')} note={t('outdated', { time: formatTime(answeredMs) })} />
      )}
      {isReachable && status.stale !== undefined ? (
        <Verdict isGood={false} text={t('behind')} note={t('behindNote', { height: status.finalized })} />
      ) : null}
      {PAGES[page]?.(live, argument, status)}
    </>
  )
}
