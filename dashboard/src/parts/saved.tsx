import type { ComponentChildren } from 'preact'
import { useMemo } from 'preact/hooks'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { t } from '../texts.ts'
import { AddressCode } from './codes.tsx'

/**
 * Offers to save a proof file, and to print the page with a QR code that links back to it. It also shows the command
 * that verifies the file, and offers the other files that the command needs.
 */
export function Saved(properties: {
  /** The prefix of the file name. */
  readonly kind: string
  readonly file: string
  readonly genesis: string
  /** State file of an instrument, if the verdict of the page also depends on it. */
  readonly state?: string | undefined
  /** Further codes for the printed page. */
  readonly children?: ComponentChildren
}) {
  const { kind, file, genesis, state, children } = properties
  const name = useMemo(() => nameOf(kind, file), [kind, file])
  const command = `etalon verify ${name} --genesis genesis.json`
  return (
    <>
      <p>
        <a class="button" download={name} href={addressOf(file)}>
          {t('saveWithProof')}
        </a>{' '}
        <button type="button" onClick={() => print()}>
          {t('print')}
        </button>
      </p>
      <p class="note">
        {t('repeat')} <code>{command}</code>
      </p>
      <p class="note unprinted">
        {t('genesisFile')}{' '}
        <a download="genesis.json" href={addressOf(genesis)}>
          {t('saveGenesis')}
        </a>
      </p>
      {state === undefined ? null : <InstrumentState command={command} state={state} />}
      <div class="codes">
        <AddressCode />
        {children}
      </div>
    </>
  )
}

function InstrumentState({ command, state }: { readonly command: string; readonly state: string }) {
  const name = useMemo(() => nameOf('instrument', state), [state])
  return (
    <p class="note">
      {t('laterRevocations')}{' '}
      <a download={name} href={addressOf(state)}>
        {t('saveInstrument')}
      </a>
      : <code>{`${command} --proof ${name}`}</code>
    </p>
  )
}

/**
 * Derives a file name from the content. Browsers rename a download if its name is taken, so with a fixed name the
 * displayed command could verify an older file.
 */
const nameOf = (kind: string, file: string): string =>
  `${kind}-${toHex(nobleSuite.sha256(utf8(file))).slice(0, 8)}.json`

const addressOf = (file: string): string => `data:application/json,${encodeURIComponent(file)}`
