import type { ComponentChildren } from 'preact'
import { nameWithId } from '../names.ts'
import type { Origin } from '../origin.ts'
import { t } from '../texts.ts'
import { Fields } from './fields.tsx'

/** Returns the sentence below each verdict, which names the network and the signers. */
export const originText = ({ network, networkId, signers }: Origin): string =>
  t('origin', { network, id: networkId.slice(0, 16), signers: signers.map(nameWithId).join(', ') })

/** The network and the signers of a file, followed by further fields. */
export function OriginFields(properties: {
  readonly of: Origin
  readonly more?: readonly (readonly [string, ComponentChildren])[]
}) {
  const { of, more = [] } = properties
  return (
    <>
      <Fields
        of={[
          [t('signedBy'), of.signers.map(nameWithId).join(', ')],
          ...more,
          [t('network'), of.network],
          [t('networkId'), <code key="id">{of.networkId}</code>],
          ...(of.recoveries.length === 0 ? [] : [[t('afterRecovery'), of.recoveries.join('; ')] as const]),
        ]}
      />
      <p class="note">{t('genesisNote')}</p>
    </>
  )
}
