import type { JSX } from 'preact'
import type { Live } from './live.js'
import type { LaterPage } from './page-names.js'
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
import { NetworkPage } from './pages/network.js'
import { OrganizationsPage } from './pages/organizations.js'
import { PrivacyPage } from './pages/privacy.js'
import { ProposalPage } from './pages/proposal.js'
import { SearchPage } from './pages/search.js'
import { StatePage } from './pages/state.js'
import { TransactionPage } from './pages/transaction.js'
import { Verdict } from './parts/verdict.js'
import { t } from './texts.js'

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
  organizations: () => <OrganizationsPage />,
  contracts: (_, name) => <ContractsPage contract={name} />,
  api: () => <ApiPage />,
}
