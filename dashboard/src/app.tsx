import type { JSX } from 'preact'
import { useAddress } from './address.js'
import { formatTime } from './format.js'
import { type Live, needsSignIn, useLive } from './live.js'
import { ApiPage } from './pages/api.js'
import { ApprovalPage } from './pages/approval.js'
import { BlockPage } from './pages/block.js'
import { BlocksPage, OlderBlocksPage } from './pages/blocks.js'
import { ContractsPage } from './pages/contracts.js'
import { FuelPage } from './pages/fuel.js'
import { GovernancePage } from './pages/governance.js'
import { InstrumentPage } from './pages/instrument.js'
import { InstrumentsPage } from './pages/instruments.js'
import { LogbookPage } from './pages/logbook.js'
import { MeasuringPage } from './pages/measuring.js'
import { OrganizationsPage } from './pages/organizations.js'
import { OverviewPage } from './pages/overview.js'
import { PrivacyPage } from './pages/privacy.js'
import { SignInPage } from './pages/sign-in.js'
import { StatePage } from './pages/state.js'
import { TransactionPage } from './pages/transaction.js'
import { Header } from './parts/header.js'
import { Verdict } from './parts/verdict.js'
import { t } from './texts.js'

const PAGES: Readonly<Record<string, (live: Live, argument: string) => JSX.Element>> = {
  overview: (live) => <OverviewPage live={live} />,
  blocks: (live, below) => (below === '' ? <BlocksPage live={live} /> : <OlderBlocksPage below={Number(below)} />),
  block: (_, height) => <BlockPage height={height} />,
  transaction: (_, id) => <TransactionPage id={id} />,
  instruments: () => <InstrumentsPage />,
  instrument: (_, id) => <InstrumentPage id={id} />,
  approval: (_, id) => <ApprovalPage id={id} />,
  fuel: (_, view) => <FuelPage view={view} />,
  measuring: () => <MeasuringPage />,
  logbook: () => <LogbookPage />,
  privacy: () => <PrivacyPage />,
  governance: (live) => <GovernancePage live={live} />,
  state: (_, key) => <StatePage stateKey={key} />,
  organizations: () => <OrganizationsPage />,
  contracts: (_, name) => <ContractsPage contract={name} />,
  api: () => <ApiPage />,
}

export function App() {
  const live = useLive()
  const { page: asked, argument } = useAddress()
  const page = asked in PAGES ? asked : 'overview'
  return (
    <>
      <Header network={live.status?.network} page={page} />
      <main key={`${page}/${argument}`} class={live.isReachable ? undefined : 'stale'}>
        <Page live={live} page={page} argument={argument} />
      </main>
    </>
  )
}

/** Pages whose entire content is verified in the browser. All other pages show a note that they are unproven. */
const PROVEN = ['transaction', 'state']

function Page({ live, page, argument }: { readonly live: Live; readonly page: string; readonly argument: string }) {
  const { status, isReachable, answeredMs } = live
  if (status === undefined) return <p class="note">{t(isReachable ? 'loading' : 'unreachable')}</p>
  if (needsSignIn(status)) return <SignInPage />
  return (
    <>
      {PROVEN.includes(page) ? null : (
        <p class="note unproven">{t('unproven', { organization: status.organization })}</p>
      )}
      {isReachable ? null : (
        <Verdict isGood={false} text={t('unreachable')} note={t('outdated', { time: formatTime(answeredMs) })} />
      )}
      {PAGES[page]?.(live, argument)}
    </>
  )
}
