import { render } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import {
  isProfile,
  isSmartMeterExport,
  isTrudiExport,
  LOCALES,
  profileText,
  ROOT_BYTES_MAX,
  SERIES_LENGTH_MAX,
  SMART_METER_BYTES_MAX,
} from '../../src/apps/bills/index.js'
import { fileText } from '../../src/base/file-text.js'
import { recordFileText } from '../../src/metrology/formats/containers/file-text.js'
import { type Files, formatOf, type Judged, judgeFiles, type NamedFile, sumOfFiles } from './judge-files.js'
import { hasRecords, recordsJudge } from './judge-records.js'
import { smartMeterJudge } from './judge-smart-meter.js'
import { BillForm, type BillQuestion, type SessionChoice } from './parts/bill-form.js'
import { Camera, foreignCode } from './parts/camera.js'
import { Card } from './parts/card.js'
import { KeyConfirmation } from './parts/key-confirmation.js'
import { type Sentence, Verdict } from './parts/verdict.js'
import { VerifyHeader } from './parts/verify-header.js'
import { type Scanned, scanPicture } from './scan.js'
import { followSignOut } from './sign-out.js'
import './plain-text.js'
import './style.css'
import { currentLanguage } from './texts.js'
import { t } from './verify-texts.js'

/**
 * The verification page, "Check a bill": one file that checks receipts and series without a network. `etalon verify
 * --page` and `etalon meter check-record --page` write a copy that contains the genesis document and the proof, and
 * `etalon genesis --page` one that contains only the genesis document.
 */

/** The chosen files, by kind. For a `problem` file, `text` explains why it was not accepted. */
type Chosen = Files & { readonly problem: readonly NamedFile[] }

interface ReadFile extends NamedFile {
  readonly kind: keyof Chosen
}

const KINDS = new Map<string | undefined, keyof Files>([
  ['etalon-genesis', 'genesis'],
  ['etalon-receipt', 'evidence'],
  ['etalon-batch-record', 'evidence'],
  ['etalon-fleet-record', 'evidence'],
  ['etalon-series', 'evidence'],
  ['etalon-state', 'state'],
])

/** Reads a blob. Returns no bytes if that fails, as it does when the user drops a folder. */
const bytesOf = async (blob: Blob): Promise<Uint8Array> =>
  new Uint8Array(await blob.arrayBuffer().catch(() => new ArrayBuffer(0)))

async function readFile(file: File): Promise<ReadFile> {
  const { name } = file
  if (file.type.startsWith('image/')) return readPicture(file)
  const head = await bytesOf(file.slice(0, ROOT_BYTES_MAX))
  if (isTrudiExport(head)) return { name, kind: 'problem', text: t('trudiExport', { name }) }
  const isExport = isSmartMeterExport(head)
  const bytesMax = isExport ? SMART_METER_BYTES_MAX : SERIES_LENGTH_MAX
  if (file.size > bytesMax)
    return { name, kind: 'problem', text: t('fileTooLarge', { name, limit: bytesMax / 2 ** 20 }) }
  if (isExport) return { name, kind: 'records', text: profileText(await bytesOf(file)) }
  const bytes = await bytesOf(file)
  const text = fileText(bytes)
  if (text.startsWith('%PDF-') || text.startsWith('PK\x03\x04'))
    return { name, kind: 'problem', text: t('packedFile', { name }) }
  const records = formatOf(text) === undefined ? recordFileText(bytes) : undefined
  if (records !== undefined && hasRecords(records)) return { name, kind: 'records', text: records }
  const kind = KINDS.get(formatOf(text))
  // Otherwise an operator could hand out the genesis of its own network, and have the authority's page confirm its
  // bills.
  if (kind === 'genesis' && isPublished) return { name, kind: 'problem', text: t('ownGenesisOnly', { name }) }
  return kind === undefined ? { name, kind: 'problem', text: t('otherFile', { name }) } : { name, kind, text }
}

/** Reads the code on a printed receipt. */
async function readPicture(file: File): Promise<ReadFile> {
  const { name } = file
  const { receipt, other } = await scanPicture(file).catch((): Scanned => ({}))
  if (receipt !== undefined) return { name, kind: 'evidence', text: receipt }
  return { name, kind: 'problem', text: other === undefined ? t('noCode', { name }) : foreignCode(other) }
}

/** New files replace the earlier ones of their kind, so the genesis is chosen only once. */
function withFiles(known: Files, added: readonly ReadFile[]): Chosen {
  const of = (kind: keyof Chosen) => added.filter((file) => file.kind === kind)
  const kept = (kind: keyof Files) => (of(kind).length > 0 ? of(kind) : known[kind])
  // Plain record files and proofs are both evidence, so adding either kind replaces both.
  const ofEvidence = of('evidence').length + of('records').length > 0 ? of : kept
  const evidence = { evidence: ofEvidence('evidence'), records: ofEvidence('records') }
  return { genesis: kept('genesis'), ...evidence, state: kept('state'), problem: of('problem') }
}

const NO_FILES: Files = { genesis: [], evidence: [], state: [], records: [] }

function VerifyPage({ initial }: { readonly initial: readonly ReadFile[] }) {
  const [chosen, setChosen] = useState({ files: withFiles(NO_FILES, initial), isOnlyProblems: false })
  const [isReading, setReading] = useState(false)
  const add = (added: readonly ReadFile[]): void => {
    const isOnlyProblems = added.length > 0 && added.every(({ kind }) => kind === 'problem')
    setChosen(({ files }) => ({ files: withFiles(files, added), isOnlyProblems }))
    // Scroll to the result, which is off the screen on a phone while the camera is open.
    scrollTo(0, 0)
  }
  const choose = async (list: FileList | null | undefined): Promise<void> => {
    setReading(true)
    add(await Promise.all([...(list ?? [])].map(readFile)))
    setReading(false)
  }
  // Hide earlier verdicts, so that they are not mistaken for the verdict on a file that could not be read.
  const shown = useMemo(
    () => (chosen.isOnlyProblems ? { ...NO_FILES, problem: chosen.files.problem } : chosen.files),
    [chosen],
  )
  return (
    <main
      onDragOver={(event) => event.preventDefault()}
      onDrop={(event) => {
        event.preventDefault()
        void choose(event.dataTransfer?.files)
      }}
    >
      {isReading ? <Verdict text={t('readingFiles')} /> : <Result files={shown} />}
      <div class="unprinted">
        <Card title={t('chooseFiles')} note={t(isPublished ? 'chooseSeriesNote' : 'chooseFilesNote')}>
          <input
            type="file"
            multiple
            aria-label={t('chooseFiles')}
            onChange={({ currentTarget }) => void choose(currentTarget.files)}
          />
        </Card>
        <Card title={t('scanCode')} note={t('scanCodeNote')}>
          <Camera onReceipt={(text) => add([{ name: t('scannedCode'), kind: 'evidence', text }])} />
        </Card>
      </div>
    </main>
  )
}

function Result({ files }: { readonly files: Chosen }) {
  const begun = useMemo(() => verdictsOn(files), [files])
  const [bill, setBill] = useState<BillQuestion>({})
  const [confirmedKeys, setConfirmedKeys] = useState<readonly string[]>([])
  const question = useMemo(() => ({ ...bill, confirmedKeys }), [bill, confirmedKeys])
  const seriesCount = begun.filter(({ series }) => series !== undefined).length
  const sum = useMemo(
    () => (seriesCount > 1 && seriesCount === begun.length ? sumOfFiles(files) : undefined),
    [files, begun, seriesCount],
  )
  // Each series gets its own verdict until the user enters a billed amount, which means that they belong to one bill.
  const isSum = sum !== undefined && question.billed !== undefined
  const asked = useMemo(() => (isSum ? [sum] : begun), [isSum, sum, begun])
  const { judged, done, all } = useFinished(asked, question)
  const sessions = useRef<readonly SessionChoice[]>([])
  sessions.current = seriesCount === 1 ? (judged?.find((it) => it.sessions)?.sessions ?? sessions.current) : []
  // Keep the keys on the page while the verdict is computed again, so that the checkbox keeps its focus.
  const fileKeys = useRef<readonly string[]>([])
  if (judged !== undefined) fileKeys.current = [...new Set(judged.flatMap((it) => it.fileKeys ?? []))]
  const plainForm = hasExport(files) ? 'smart-meter' : 'records'
  const formOf = seriesCount > 1 ? 'sum' : files.records.length > 0 ? plainForm : 'series'
  const [first] = judged ?? []
  const progress = all === undefined ? t('readingFiles') : t('checkingSignatures', { done, all })
  const sentence = judged === undefined ? { text: progress } : summaryOf(judged)
  return (
    <>
      <Verdict {...sentence} />
      {judged === undefined && <progress aria-label={progress} value={done} max={all} />}
      {fileKeys.current.length > 0 && (
        <KeyConfirmation keys={fileKeys.current} confirmed={confirmedKeys} onChange={setConfirmedKeys} />
      )}
      {(seriesCount === 1 || sum !== undefined) && <BillForm of={formOf} sessions={sessions.current} onAsk={setBill} />}
      {judged !== undefined && judged.length > 1 ? <EachFile judged={judged} /> : first?.details}
    </>
  )
}

interface Progress {
  /** Absent until every series has its verdict. */
  readonly judged?: readonly Judged[]
  /** Progress through the signatures of the series that is being checked. */
  readonly done?: number
  readonly all?: number
}

function useFinished(begun: readonly Judged[], question: BillQuestion): Progress {
  const task = useMemo(() => ({ begun, question }), [begun, question])
  const [state, setState] = useState<Progress & { readonly task?: object }>({})
  const hasSeries = begun.some(({ series }) => series !== undefined)
  useEffect(() => {
    const replaced = new AbortController()
    const show = (progress: Progress): void => {
      replaced.signal.throwIfAborted()
      setState({ task, ...progress })
    }
    const finish = async (): Promise<void> => {
      const judged: Judged[] = []
      for (const it of task.begun) {
        judged.push({ ...it, ...(await it.series?.(task.question, (done, all) => show({ done, all }))) })
      }
      if (!replaced.signal.aborted) show({ judged })
    }
    if (hasSeries) void finish()
    return () => replaced.abort()
  }, [task, hasSeries])
  if (!hasSeries) return { judged: begun }
  return state.task === task ? state : {}
}

function summaryOf(judged: readonly Judged[]): Sentence {
  if (judged.length <= 1) return judged[0]?.sentence ?? { text: t(isPublished ? 'noSeries' : 'noReceipt') }
  const count = (isGood: boolean | undefined) => judged.filter(({ sentence }) => sentence.isGood === isGood).length
  const [good, bad, open] = [count(true), count(false), count(undefined)]
  const mixed = { text: t('notAllValid'), note: t('fileCounts', { good, bad, open }) }
  return bad > 0 ? { ...mixed, isGood: false } : open > 0 ? mixed : { text: t('allValid', { good }), isGood: true }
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

const hasExport = ({ records }: Files): boolean => records.some(({ text }) => isProfile(text))

function verdictsOn(chosen: Chosen): readonly Judged[] {
  // Unless other evidence needs them, the proofs attest the keys of the exports, and get no verdicts of their own.
  const attesting = hasExport(chosen) && chosen.evidence.length === 0 ? chosen.state : []
  const files = attesting.length > 0 ? { ...chosen, state: [] } : chosen
  const problems = files.problem.map(({ name, text }) => ({ name, sentence: { isGood: false, text } }))
  const sentence = { text: t('readingFiles') }
  const exports = files.records.filter(({ text }) => isProfile(text))
  const records = files.records.filter((file) => !exports.includes(file))
  const plain = records.map(({ name, text }) => ({ name, sentence, series: recordsJudge(text) }))
  // A gateway may not export a whole billing period at once, so all exports share one verdict.
  if (exports.length > 0) {
    const series = smartMeterJudge(
      exports.map(({ text }) => text),
      { genesis: files.genesis, state: attesting },
    )
    plain.unshift({ name: exports.map(({ name }) => name).join(', '), sentence, series })
  }
  const others = [...plain, ...problems]
  const proofs = [...files.evidence, ...files.state]
  if (files.genesis.length > 0 || proofs.length === 0) return [...judgeFiles(files), ...others]
  const waiting = proofs.map(({ name }) => ({ name, sentence: { text: t('noGenesis') } }))
  return others.length === 0 ? waiting.slice(0, 1) : [...waiting, ...others]
}

/** Returns the document that `--page` put into the page. */
function embedded(id: string, kind: keyof Files): readonly ReadFile[] {
  const text = document.getElementById(id)?.textContent?.trim() ?? 'null'
  return text === 'null' ? [] : [{ name: t('inThisPage'), kind, text: JSON.parse(text) as string }]
}

document.documentElement.lang = LOCALES[currentLanguage()]
document.title = `etalon: ${t('checkBill')}`
const initial = [...embedded('genesis', 'genesis'), ...embedded('proof', 'evidence'), ...embedded('state', 'state')]
/** Whether the page embeds only a genesis document. Whoever publishes such a page vouches for that network. */
const isPublished = initial.length === 1
followSignOut()
render(
  <>
    <VerifyHeader />
    <VerifyPage initial={initial} />
  </>,
  document.getElementById('app') as HTMLElement,
)
