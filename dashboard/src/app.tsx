import type { JSX } from 'preact'
import { useAddress } from './address.js'
import { CLOCKS, type Clock, chooseClock, currentClock } from './format.js'
import { type Live, needsSignIn, useLive } from './live.js'
import { ApiPage } from './pages/api.js'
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
import { Bookmarks } from './parts/bookmarks.js'
import { READER, signOut } from './session.js'
import { chooseLanguage, currentLanguage, LANGUAGES, type Language, type TextKey, t } from './texts.js'

/** Pages in the navigation. */
const MENU = [
  'overview',
  'blocks',
  'instruments',
  'fuel',
  'measuring',
  'logbook',
  'privacy',
  'governance',
  'organizations',
  'contracts',
  'api',
] as const satisfies readonly TextKey[]

const PAGES: Readonly<Record<string, (live: Live, argument: string) => JSX.Element>> = {
  overview: (live) => <OverviewPage live={live} />,
  blocks: (live, below) => (below === '' ? <BlocksPage live={live} /> : <OlderBlocksPage below={Number(below)} />),
  block: (_, height) => <BlockPage height={height} />,
  transaction: (_, id) => <TransactionPage id={id} />,
  instruments: () => <InstrumentsPage />,
  instrument: (_, id) => <InstrumentPage id={id} />,
  fuel: () => <FuelPage />,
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
      <header>
        <a class="brand" href="#/overview">
          <img src="icon.svg" alt="" width="28" height="28" />
          etalon <span>{live.status?.network}</span>
        </a>
        <nav aria-label="etalon">
          {MENU.map((name) => (
            <a key={name} href={`#/${name}`} aria-current={name === page ? 'page' : undefined}>
              {t(name)}
            </a>
          ))}
        </nav>
        <Search />
        <Bookmarks />
        <ClockChoice />
        <LanguageChoice />
        {READER === undefined ? null : (
          <button type="button" onClick={signOut}>
            {t('signOut')}
          </button>
        )}
      </header>
      <main key={`${page}/${argument}`}>
        <Page live={live} page={page} argument={argument} />
      </main>
    </>
  )
}

/** Pages whose whole content the browser verifies. Every other page says that it is not proven. */
const PROVEN = ['transaction', 'state']

function Page({ live, page, argument }: { readonly live: Live; readonly page: string; readonly argument: string }) {
  const { status, isReachable } = live
  if (status === undefined) return <p class="note">{t(isReachable ? 'loading' : 'unreachable')}</p>
  if (needsSignIn(status)) return <SignInPage />
  return (
    <>
      {PROVEN.includes(page) ? null : (
        <p class="note unproven">{t('unproven', { organization: status.organization })}</p>
      )}
      {PAGES[page]?.(live, argument)}
    </>
  )
}

/** Opens a transaction by its id, a block by its height, or else an instrument. */
function addressOf(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text)) return `#/transaction/${text.toLowerCase()}`
  return /^[0-9]{1,15}$/.test(text) ? `#/block/${text}` : `#/instrument/${encodeURIComponent(text)}`
}

function Search() {
  const search = (event: JSX.TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault()
    const text = String(new FormData(event.currentTarget).get('text')).trim()
    if (text !== '') location.hash = addressOf(text)
  }
  return (
    <search>
      <form onSubmit={search}>
        <input name="text" type="search" placeholder={t('searchLabel')} aria-label={t('searchLabel')} />
      </form>
    </search>
  )
}

function ClockChoice() {
  return (
    <select
      aria-label={t('clock')}
      value={currentClock()}
      onChange={({ currentTarget }) => chooseClock(currentTarget.value as Clock)}
    >
      {CLOCKS.map((clock) => (
        <option key={clock} value={clock}>
          {t(clock)}
        </option>
      ))}
    </select>
  )
}

function LanguageChoice() {
  return (
    <select
      aria-label={t('language')}
      value={currentLanguage()}
      onChange={({ currentTarget }) => chooseLanguage(currentTarget.value as Language)}
    >
      {LANGUAGES.map((language) => (
        <option key={language} value={language}>
          {language.toUpperCase()}
        </option>
      ))}
    </select>
  )
}
