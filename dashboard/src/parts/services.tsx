import type { LogsStatus } from '../../../src/node/api/service-status.ts'
import { t } from '../texts.ts'
import { Card } from './card.tsx'
import { Mark } from './mark.tsx'

/** Shows this replica's replicated services, and the checkpoints of the logs. */
export function Services({ of: { services = [], checkpoints = [] } }: { readonly of: LogsStatus }) {
  if (services.length + checkpoints.length === 0) return null
  return (
    <Card title={t('services')}>
      {services.map(({ log, state, reason, applied, lag }, index) => (
        <p key={index}>
          <strong>{log}</strong>{' '}
          <Mark isGood={state === 'running'}>
            {t(`service-${state}`) + (reason === undefined ? '' : `: ${reason}`)}
          </Mark>{' '}
          {t('serviceLag', { applied, lag })}
        </p>
      ))}
      {checkpoints.map(({ log, stable, stalled }) => (
        <p key={log}>
          <strong>{log}</strong> {t('stableCheckpoint', { height: stable || '–' })}{' '}
          {stalled ? <Mark isGood={false}>{t('checkpointsStalled')}</Mark> : null}
        </p>
      ))}
    </Card>
  )
}
