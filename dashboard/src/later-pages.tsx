import type { JSX } from 'preact'
import type { Live } from './live.ts'
import type { LaterPage } from './page-names.ts'
import { ApiPage } from './pages/api.tsx'
import { ApprovalPage } from './pages/approval.tsx'
import { BlockPage } from './pages/block.tsx'
import { BlocksPage, OlderBlocksPage } from './pages/blocks.tsx'
import { ContractsPage } from './pages/contracts.tsx'
import { FuelPage } from './pages/fuel.tsx'
import { GovernancePage } from './pages/governance.tsx'
import { InstrumentPage } from './pages/instrument.tsx'
import { InstrumentsPage } from './pages/instruments.tsx'
import { LogbookPage } from './pages/logbook.tsx'
import { MeasuringPage } from './pages/measuring.tsx'
import { NetworkPage } from './pages/network.tsx'
import { OrganizationsPage } from './pages/organizations.tsx'
import { PrivacyPage } from './pages/privacy.tsx'
import { ProposalPage } from './pages/proposal.tsx'
import { SearchPage } from './pages/search.tsx'
import { StatePage } from './pages/state.tsx'
import { TransactionPage } from './pages/transaction.tsx'
import { Members } from './parts/members.tsx'
import { Verdict } from './parts/verdict.tsx'
import { t } from './texts.ts'

/** Every page but the first. They are loaded together, when one of them is needed. */

const isHeight = (text: string): boolean => /^\d{1,15}$/.test(text)

export const PAGES: Readonly<Record<LaterPage, (live: Live, argument: string) => JSX.Element>> = {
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
  organizations: (_, id) => (id === '' ? <OrganizationsPage /> : <Members organization={id} />),
  contracts: (_, name) => <ContractsPage contract={name} />,
  api: () => <ApiPage />,
}
