import { measuringLog } from '../../../src/apps/measuring/browser.ts'
import { type ChainedEvent, eventsOfChain } from '../../../src/client/reads/event-chain.ts'
import {
  isProgram,
  measuringKeys,
  retiredParametersOf,
  type SoftwareRecord,
  type SystemRecord,
} from '../../../src/contracts/measuring/model.ts'
import { filtered, useAddress } from '../address.ts'
import {
  type Attestable,
  computationText,
  findingsText,
  independenceText,
  latenessText,
  measurementOf,
  remarksText,
} from '../attestation.ts'
import { formatDecimal, short } from '../format.ts'
import { useCurrent } from '../live.ts'
import { nameOf } from '../names.ts'
import { Card } from '../parts/card.tsx'
import { stateColumn, Time, transactionColumn } from '../parts/cells.tsx'
import { Chained } from '../parts/chained.tsx'
import { MeasuredValues, measuredValueFields } from '../parts/computed.tsx'
import { CurrentValues, UsedValues, valuesText } from '../parts/device-values.tsx'
import { contains, TextFilter } from '../parts/filters.tsx'
import { Moment } from '../parts/links.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Mark } from '../parts/mark.tsx'
import { NameFilter, Rest, useNamed, useNamedPrefix } from '../parts/named.tsx'
import { Organization } from '../parts/organization.tsx'
import { ProgramVersion } from '../parts/program-version.tsx'
import { originText, Reevaluation } from '../parts/reevaluation.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { allValues, entries } from '../replica.ts'
import { t } from '../texts.ts'

/** Approved software of measuring systems, their results, and how to compute a result again. */
export function MeasuringPage() {
  const { filters } = useAddress()
  const systems = useNamed<SystemRecord>('measuring/systems/')
  const chosen = filters.system ?? systems.data?.[0]?.value.system
  return (
    <>
      <Software />
      <Card title={t('systems')} note={t('systemsNote')}>
        <div class="query">
          <NameFilter />
        </div>
        <Loaded of={systems}>
          {(found) => (
            <>
              <Systems records={found.map(({ value }) => value)} chosen={chosen} />
              <Rest after={found} />
            </>
          )}
        </Loaded>
      </Card>
      {chosen === undefined ? null : <Results key={chosen} system={chosen} />}
      <Reevaluation result={filters.result ?? ''} />
    </>
  )
}

const versionId = ({ software, version }: SoftwareRecord): string => `${software} ${version}`

const SOFTWARE: readonly Column<SoftwareRecord>[] = [
  { title: t('software'), cell: ({ software }) => software },
  { title: t('versionName'), cell: ({ version }) => version },
  { title: t('status'), cell: statusOf },
  {
    title: t('algorithm'),
    cell: algorithmOf,
    csv: ({ algorithm }) => ({ [t('algorithm')]: algorithm }),
  },
  {
    title: t('codeHash'),
    heading: t('codeHashHeading'),
    cell: ({ codeHash }) => <code title={codeHash}>{short(codeHash)}</code>,
  },
  {
    title: t('parametersHash'),
    heading: t('parametersHashHeading'),
    cell: ({ parametersHash: hash }) => <code title={hash}>{short(hash)}</code>,
  },
  { title: t('certificate'), cell: ({ certificate }) => certificate },
  {
    title: t('approvedBy'),
    cell: ({ approvals }) => approvals.map(({ organization }) => nameOf(organization)).join(', '),
    csv: ({ approvals }) => ({ [t('approvedBy')]: approvals.map(({ organization }) => organization).join(', ') }),
  },
  stateColumn(({ software, version }) => measuringKeys.software(software, version)),
]

function algorithmOf(record: SoftwareRecord) {
  const { algorithm } = record
  const names = retiredParametersOf(record).join(', ')
  return (
    <>
      {isProgram(record) ? <a href={filtered({ program: versionId(record) })}>{algorithm}</a> : algorithm}
      {names === '' ? null : <small class="remark">{t('retiresParameters', { names })}</small>}
    </>
  )
}

function statusOf({ withdrawn, approved, supersededBy }: SoftwareRecord) {
  if (withdrawn !== null) return <Mark isGood={false}>{t('withdrawnVersion')}</Mark>
  if (approved === null) return <Mark>{t('proposedVersion')}</Mark>
  if (supersededBy !== null) {
    return (
      <span class="wraps">
        <Mark>{t('supersededBy', { ...supersededBy })}</Mark>
      </span>
    )
  }
  return <Mark isGood>{t('approvedVersion')}</Mark>
}

function Software() {
  const { filters } = useAddress()
  const versions = useCurrent(() => entries<SoftwareRecord>('measuring/software/'), '')
  const isShown = (it: SoftwareRecord) =>
    contains(filters.software, it.software, it.version, it.codeHash, it.certificate)
  const chosen = versions.data?.find(({ value }) => versionId(value) === filters.program)?.value
  return (
    <Card title={t('softwareRegistry')} note={t('softwareRegistryNote')}>
      <div class="query">
        <TextFilter name="software" label={t('softwareFilter')} />
      </div>
      <Loaded of={versions}>
        {(found) => (
          <Table
            label={t('softwareRegistry')}
            isFiltered={found.length > 0}
            rows={found.map(({ value }) => value).filter(isShown)}
            keyOf={versionId}
            columns={SOFTWARE}
            all={() => allValues('measuring/software/', isShown)}
          />
        )}
      </Loaded>
      {chosen !== undefined && isProgram(chosen) ? <ProgramVersion record={chosen} /> : null}
    </Card>
  )
}

function Systems(properties: { readonly records: readonly SystemRecord[]; readonly chosen: string | undefined }) {
  const { records, chosen } = properties
  const { filters } = useAddress()
  const named = useNamedPrefix('measuring/systems/')
  const columns: readonly Column<SystemRecord>[] = [
    {
      title: t('system'),
      cell: ({ system }) => (
        <a href={filtered({ system })} aria-current={system === chosen ? 'true' : undefined}>
          {system}
        </a>
      ),
    },
    { title: t('software'), cell: ({ software }) => software },
    { title: t('operator'), cell: ({ operator }) => <Organization id={operator} /> },
    { title: t('registered'), cell: ({ registered }) => <Moment at={registered} /> },
    stateColumn(({ system }) => measuringKeys.system(system)),
    // Programs read CSV columns by position, so new columns go last.
    { title: t('instrument'), cell: ({ instrument }) => instrument ?? '–' },
  ]
  return (
    <Table
      label={t('systems')}
      isFiltered={filters.start !== undefined}
      rows={records}
      keyOf={({ system }) => system}
      columns={columns}
      all={() => allValues<SystemRecord>(named)}
    />
  )
}

/** The fields that a log event may have. Only a calibration has `changes`. */
interface LogData extends Attestable {
  readonly organization?: string
  readonly fromCounter?: number
  readonly changes?: readonly { readonly name: string; readonly from: number | null; readonly to: number }[]
}

const changesText = ({ changes = [], fromCounter = 0 }: LogData): string =>
  [
    ...changes.map(
      ({ name, from, to }) => `${name}:\u00a0${formatDecimal(from ?? '–')}\u00a0→\u00a0${formatDecimal(to)}`,
    ),
    ...(fromCounter === 0 ? [] : [t('fromCounter', { fromCounter })]),
  ].join('; ')

function DeviceValuesCell({ data }: { readonly data: LogData }) {
  if (data.calibration) return <UsedValues of={data.calibration} />
  return <>{data.changes ? `${changesText(data)} (${nameOf(data.organization ?? '')})` : '–'}</>
}

/** A column that is filled only for results. In a CSV file, the remarks get a separate column. */
const resultColumn = (
  title: string,
  textOf: (result: Attestable) => string,
  remarkOf: (result: Attestable) => string,
): Column<ChainedEvent> => ({
  title,
  cell: ({ name, data }) =>
    name === 'measuring/measured' ? (
      <>
        {textOf(data)}
        <small class="remark">{remarkOf(data)}</small>
      </>
    ) : (
      '–'
    ),
  csv: ({ name, data }) => ({ [title]: name === 'measuring/measured' ? textOf(data) : '' }),
})

const LOG_EVENTS = ['registered', 'measured', 'calibrated', 'version-refused', 'retired'] as const

/** An event that a later contract version adds keeps its name. */
function eventText(name: string): string {
  const known = LOG_EVENTS.find((it) => name === `measuring/${it}`)
  return known === undefined ? name : t(`measuring/${known}`)
}

/** The event log of a system. */
function Results({ system }: { readonly system: string }) {
  return (
    <Card title={t('resultsOf', { system })}>
      <CurrentValues system={system} />
      <Chained
        label={t('resultsOf', { system })}
        source={(client) => eventsOfChain(client, measuringLog(system))}
        columns={[
          { title: t('number'), cell: ({ counter }) => counter },
          { title: t('time'), cell: ({ receipt }) => <Time ms={receipt.timeMs} /> },
          {
            title: t('eventName'),
            cell: ({ name }) => eventText(name),
            csv: ({ name }) => ({ [t('eventName')]: name.replace('measuring/', '') }),
          },
          { title: t('versionName'), cell: ({ data }) => String(data.version ?? '–') },
          {
            title: t('measuredValues'),
            csv: () => ({}),
            cell: ({ receipt }) => {
              const finding = measurementOf(receipt)?.finding
              return finding === undefined ? '–' : <MeasuredValues of={finding} />
            },
          },
          { title: t('result'), heading: t('verdict'), cell: ({ data }) => <Outcome data={data} /> },
          transactionColumn(t('proof')),
          resultColumn(t('rawData'), ({ signed }) => originText(signed ?? null), latenessText),
          resultColumn(t('computation'), computationText, independenceText),
          {
            title: t('deviceValues'),
            cell: ({ data }) => <DeviceValuesCell data={data} />,
            csv: ({ data }: { readonly data: LogData }) => ({
              [t('deviceValues')]: data.calibration ? valuesText(data.calibration.values) : changesText(data),
              [t('remarks')]: `${remarksText(data)} ${findingsText(data)}`.trim(),
            }),
          },
          {
            title: t('reevaluation'),
            // The values come last, so that programs find the older fields in the same positions.
            csv: ({ receipt }) => measuredValueFields(measurementOf(receipt)?.finding ?? { values: [], amounts: [] }),
            cell: ({ name, receipt }) =>
              name === 'measuring/measured' ? (
                <a href={filtered({ result: receipt.transaction })}>{t('evaluateAgain')}</a>
              ) : (
                '–'
              ),
          },
        ]}
      />
    </Card>
  )
}

function Outcome({ data }: { readonly data: Readonly<Record<string, unknown>> }) {
  if (typeof data.verdict !== 'string') return <>{String(data.reason ?? '–')}</>
  const isGood = data.verdict === 'none' ? undefined : data.verdict === 'conforming'
  const findings = findingsText(data)
  return (
    <>
      <Mark isGood={isGood && findings !== '' ? undefined : isGood}>
        {t(isGood === false ? 'notConforming' : isGood ? 'conforming' : 'noRule')}
      </Mark>
      {findings === '' ? null : <small class="remark">{findings}</small>}
    </>
  )
}
