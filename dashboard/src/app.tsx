import { useEffect, useErrorBoundary } from 'preact/hooks'
import type { OrganizationRecord } from '../../src/contracts/identity/model.ts'
import type { NodeStatus } from '../../src/node/api/responses.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'
import { useAddress } from './address.ts'
import { formatTime } from './format.ts'
import type { PAGES } from './later-pages.tsx'
import { type Live, needsSignIn, useCurrent, useData, useLive } from './live.ts'
import { nameOf, setNames } from './names.ts'
import { type LaterPage, pageNamed } from './page-names.ts'
import { HomePage } from './pages/home.tsx'
import { SignInPage } from './pages/sign-in.tsx'
import { Header } from './parts/header.tsx'
import { Verdict } from './parts/verdict.tsx'
import { entries, get } from './replica.ts'
import { t } from './texts.ts'

export function App() {
  const live = useLive()
  const { page: asked, argument } = useAddress()
  const page = pageNamed(asked)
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

let laterPages: typeof PAGES | undefined

/** Loads the other pages once one is needed, and again when the replica returns. */
function useLaterPages(isNeeded: boolean, isReachable: boolean) {
  const load = async (): Promise<void> => {
    if (isNeeded) laterPages ??= (await import('./later-pages.tsx')).PAGES
  }
  const { error } = useData(load, isNeeded, isReachable)
  return { pages: laterPages, hasFailed: error !== undefined }
}

/** Pages whose entire content is verified in the browser. All other pages show a note that they are unproven. */
const PROVEN = ['transaction', 'state']

function Page(properties: {
  readonly live: Live
  readonly page: LaterPage | 'home'
  readonly argument: string
  readonly hasNames: boolean
}) {
  const { live, page, argument, hasNames } = properties
  const { status, isReachable, answeredMs } = live
  const [error, retry] = useErrorBoundary()
  const later = useLaterPages(page !== 'home', isReachable)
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
  const pending = later.hasFailed ? (
    <Verdict isGood={false} text={t('pageNotLoaded')} />
  ) : (
    <p class="note">{t('loading')}</p>
  )
  const content =
    page === 'home' ? <HomePage live={live} status={status} /> : (later.pages?.[page](live, argument) ?? pending)
  // An instrument's page begins with its answer, which includes the notices below.
  if (page === 'instrument') return content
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
      {content}
    </>
  )
}
