import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Judged, Verdicts } from '../judge-files.tsx'
import type { JudgedSeries, OnProgress } from '../judge-series.tsx'
import { t } from '../verify-texts.ts'
import { type BillFields, BillForm, billedOf, isSameBill, questionOf, selects } from './bill-form.tsx'
import { nameOfFile } from './file-list.tsx'
import { KeyConfirmation } from './key-confirmation.tsx'
import { type Sentence, Verdict } from './verdict.tsx'

/** What the user has entered beside the files. It outlasts any change of the files. */
export interface Entered {
  readonly typed: BillFields
  /** The fields as they were when the user last asked to compare. */
  readonly compared: BillFields
  readonly confirmedKeys: readonly string[]
}

/** The headline of the verification page, the form for the bill, and each file's verdict. */
export function FileVerdicts(properties: {
  readonly verdicts: Verdicts
  readonly entered: Entered
  readonly onEnter: (changes: Partial<Entered>) => void
  /** The headline while there is nothing to check. */
  readonly prompt: string
}) {
  const { verdicts, entered, onEnter, prompt } = properties
  const { typed, compared, confirmedKeys } = entered
  const { each, sum, unused } = verdicts
  const bills = each.filter(({ bill }) => bill !== undefined)
  const kind = (sum ?? (bills.length === 1 ? bills[0] : undefined))?.bill?.kind
  const isBilled = kind !== undefined && billedOf(compared) !== undefined
  const task = useMemo(
    // Each series gets its own verdict until the user enters a billed amount, which means that they belong to one bill.
    () => ({ begun: sum && isBilled ? [sum] : each, fields: kind === undefined ? {} : compared, confirmedKeys }),
    [verdicts, compared, confirmedKeys],
  )
  const { judged, done, all, interim: ofCurrent } = useFinished(task)
  // Among several files, it speaks only for the one that the bill is about.
  const interim = task.begun.length === 1 || isBilled ? ofCurrent : undefined
  // Keep the sessions and keys on the page while the verdict is computed again, so that their controls keep the focus.
  const last = useRef({ verdicts, judged })
  if (judged !== undefined || last.current.verdicts !== verdicts) last.current = { verdicts, judged }
  const sessions = sum ? [] : (last.current.judged?.find((it) => it.sessions)?.sessions ?? [])
  const fileKeys = [...new Set((last.current.judged ?? [interim]).flatMap((it) => it?.fileKeys ?? []))]

  const isEdited = kind !== undefined && !isSameBill(typed, compared)
  const progress = all === undefined ? t('readingFiles') : t('checkingSignatures', { done, all })
  const unread = kind !== undefined && !isBilled ? compared.billed?.trim() : undefined
  const headline = (): Sentence => {
    if (isEdited) return { text: t('notComparedYet') }
    if (judged === undefined) return interim?.sentence ?? { text: progress }
    if (judged.length === 0) return { text: prompt }
    const summary = summaryOf(judged, isBilled)
    if (unread && summary.isGood !== false) return { text: t('amountUnread', { text: unread }), note: summary.text }
    return summary
  }
  const { note = '', ...sentence } = headline()
  const notUsed = unused.size === 0 ? '' : t('filesNotUsed', { names: [...unused.keys()].map(nameOfFile).join(', ') })
  const notes = `${note} ${notUsed}`.trim()
  return (
    <>
      <Verdict {...sentence} {...(notes !== '' && { note: notes })} />
      {interim !== undefined && <p class="note">{progress}</p>}
      {judged === undefined && <progress aria-label={progress} value={done} max={all} />}
      {verdicts.lacksGenesis && location.protocol.startsWith('http') && (
        <p class="card unprinted">
          {t('genesisOfReplica')}{' '}
          <a href="v1/genesis" download="genesis.json">
            {t('saveGenesis')}
          </a>
        </p>
      )}
      {fileKeys.length > 0 && (
        <KeyConfirmation
          keys={fileKeys}
          confirmed={confirmedKeys}
          onChange={(keys) => onEnter({ confirmedKeys: keys })}
        />
      )}
      {kind !== undefined && (
        <BillForm
          of={kind}
          sessions={sessions}
          fields={typed}
          unread={isEdited ? undefined : unread}
          onType={(fields) => onEnter({ typed: fields })}
          onCompare={() => onEnter({ compared: typed })}
        />
      )}
      {isEdited ? null : judged !== undefined && judged.length > 1 ? (
        <EachFile judged={judged} />
      ) : (
        (judged?.[0] ?? interim)?.details
      )}
    </>
  )
}

interface Task {
  readonly begun: readonly Judged[]
  readonly fields: BillFields
  readonly confirmedKeys: readonly string[]
}

interface Progress {
  /** Absent until every file has its verdict. */
  readonly judged?: readonly Judged[]
  /** Progress through the signatures of the series that is being checked. */
  readonly done?: number
  readonly all?: number
  readonly interim?: JudgedSeries | undefined
}

async function finish(begun: Judged, task: Task, onProgress: OnProgress): Promise<Judged> {
  if (begun.bill === undefined) return begun
  const { kind, judge } = begun.bill
  const ask = (question: ReturnType<typeof questionOf>) =>
    judge({ ...question, confirmedKeys: task.confirmedKeys }, onProgress)
  // An export has no sessions, and its first verdict is shown at once, so it must be for the whole question.
  if (kind === 'smart-meter') return { ...begun, ...(await ask(questionOf(task.fields, kind, []))) }
  // The sessions to choose from are those of these files, so the verdict on the whole period comes first.
  const { serial: _, ...ofPeriod } = questionOf(task.fields, kind, [])
  const whole = await ask(ofPeriod)
  const question = questionOf(task.fields, kind, whole.sessions ?? [])
  return { ...begun, ...(selects(question) ? { ...(await ask(question)), sessions: whole.sessions ?? [] } : whole) }
}

function useFinished(task: Task): Progress {
  const [state, setState] = useState<Progress & { readonly task?: Task }>({})
  const hasBill = task.begun.some(({ bill }) => bill !== undefined)
  useEffect(() => {
    const replaced = new AbortController()
    const show = (progress: Progress): void => {
      replaced.signal.throwIfAborted()
      setState({ task, ...progress })
    }
    const finishAll = async (): Promise<void> => {
      const judged: Judged[] = []
      for (const it of task.begun)
        judged.push(await finish(it, task, (done, all, interim) => show({ done, all, interim })))
      if (!replaced.signal.aborted) show({ judged })
    }
    if (hasBill) void finishAll()
    return () => replaced.abort()
  }, [task])
  if (!hasBill) return { judged: task.begun }
  return state.task === task ? state : {}
}

/** @param isBilled whether the user has asked about a billed amount */
function summaryOf(judged: readonly Judged[], isBilled: boolean): Sentence {
  const validity = ({ sentence, isValid }: Judged) => isValid ?? sentence.isGood
  const answer = judged.length === 1 ? judged[0] : judged.find(({ bill }) => isBilled && bill !== undefined)
  if (answer !== undefined && judged.every((it) => it === answer || validity(it) === true)) return answer.sentence
  const count = (isGood: boolean | undefined) => judged.filter((it) => validity(it) === isGood).length
  const [good, bad, open] = [count(true), count(false), count(undefined)]
  const note = t('fileCounts', { good, bad, open })
  if (bad > 0) return { isGood: false, text: t('notAllValid'), note }
  return open > 0 ? { text: t('notAllDecided'), note } : { isGood: true, text: t('allValid', { good }) }
}

function EachFile({ judged }: { readonly judged: readonly Judged[] }) {
  return (
    <>
      {judged.map(({ name, sentence, details }, index) => (
        <section key={`${index} ${name}`} class="card file" aria-label={name}>
          <h2>{name}</h2>
          <Verdict {...sentence} isPart />
          {details === undefined ? null : (
            <details>
              <summary>{t('fileDetails')}</summary>
              {details}
            </details>
          )}
        </section>
      ))}
    </>
  )
}
