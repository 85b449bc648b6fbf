import { render } from 'preact'
import { useState } from 'preact/hooks'
import { toHex } from '../../src/base/bytes.js'
import type { EtalonError } from '../../src/base/errors.js'
import { judgeAnchored } from '../../src/client/anchored-key.js'
import { readBatchRecord } from '../../src/client/batch-record.js'
import { readFleetRecord } from '../../src/client/fleet-record.js'
import { LightClient } from '../../src/client/light-client.js'
import { readStateFile } from '../../src/client/state-file.js'
import { verifiedReceipt } from '../../src/client/verified-receipt.js'
import { parseGenesis } from '../../src/codec/genesis.js'
import { nobleSuite } from '../../src/crypto/index.js'
import { BatchRecord } from './parts/batch-record.js'
import { Camera, foreignCode } from './parts/camera.js'
import { Card } from './parts/card.js'
import { type CheckedReceipt, Receipt } from './parts/receipt.js'
import { ReceiptVerdict } from './parts/receipt-verdict.js'
import { Value } from './parts/value.js'
import { Verdict } from './parts/verdict.js'
import { signersOf } from './proofs.js'
import { type Scanned, scanPicture } from './scan.js'
import './style.css'
import { currentLanguage, t } from './texts.js'

/**
 * The verification page: one file that checks receipts without a network. `etalon verify --page` and `etalon meter
 * check-record --page` write a copy that contains the genesis document and the proof.
 */

interface Files {
  readonly genesis?: string
  readonly receipt?: string
  /** Record of a batch, as `etalon meter extract` writes it, or of a fleet batch. */
  readonly record?: string
  /** State file of an instrument. */
  readonly state?: string
  /** Why a file is none of these. */
  readonly problem?: string
}

/** Returns the document that `--page` put into the page. */
function embedded(id: string): string | undefined {
  const text = document.getElementById(id)?.textContent?.trim() ?? 'null'
  return text === 'null' ? undefined : (JSON.parse(text) as string)
}

/** @throws Error with the reason if the receipt is not proven */
function check(light: LightClient, genesis: string, text: string): CheckedReceipt {
  const read = light.readReceipt(text)
  if ('problem' in read) throw new Error(read.problem)
  const receipt = verifiedReceipt(light.networkId, read.proven)
  return { receipt, networkId: toHex(light.networkId), signers: signersOf(light, receipt), genesis, isAlone: true }
}

const KINDS = {
  'etalon-genesis': 'genesis',
  'etalon-receipt': 'receipt',
  'etalon-batch-record': 'record',
  'etalon-fleet-record': 'record',
  'etalon-state': 'state',
} as const satisfies Record<string, keyof Files>
type Kind = (typeof KINDS)[keyof typeof KINDS]

/** Returns the format that a file names, without its number. */
const formatOf = (text: string): string | undefined => /"format":\s*"([a-z-]+)-[0-9]+"/.exec(text)?.[1]

const kindOf = (text: string): Kind | undefined => KINDS[formatOf(text) as keyof typeof KINDS]

async function readFile(file: File): Promise<Files> {
  if (file.type.startsWith('image/')) return readPicture(file)
  // A folder can be dropped, but not read.
  const text = await file.text().catch(() => '')
  const kind = kindOf(text)
  return kind === undefined ? { problem: t('otherFile', { name: file.name }) } : { [kind]: text }
}

/** Reads the code on a printed receipt. */
async function readPicture(file: File): Promise<Files> {
  const { receipt, other } = await scanPicture(file).catch((): Scanned => ({}))
  if (receipt !== undefined) return { receipt }
  return { problem: other === undefined ? t('noCode', { name: file.name }) : foreignCode(other) }
}

function VerifyPage(initial: Files) {
  const [files, setFiles] = useState(initial)
  const [isReading, setReading] = useState(false)
  const add = (added: Files): void => {
    // The page shows one receipt or one record.
    const isNew = added.receipt !== undefined || added.record !== undefined
    setFiles(({ problem: _, receipt, record, ...known }) => ({
      ...known,
      ...(isNew || receipt === undefined ? {} : { receipt }),
      ...(isNew || record === undefined ? {} : { record }),
      ...added,
    }))
    // On a phone, the result is out of sight while the camera is open.
    scrollTo(0, 0)
  }
  const choose = async (chosen: FileList | null | undefined): Promise<void> => {
    setReading(true)
    const read = await Promise.all([...(chosen ?? [])].map(readFile))
    add(Object.assign({}, ...read))
    setReading(false)
  }
  return (
    <main
      onDragOver={(event) => event.preventDefault()}
      onDrop={(event) => {
        event.preventDefault()
        void choose(event.dataTransfer?.files)
      }}
    >
      {isReading ? <Verdict text={t('readingFiles')} /> : <Result {...files} />}
      <div class="unprinted">
        <Card title={t('chooseFiles')} note={t('chooseFilesNote')}>
          <input
            type="file"
            multiple
            aria-label={t('chooseFiles')}
            onChange={({ currentTarget }) => void choose(currentTarget.files)}
          />
        </Card>
        <Card title={t('scanCode')} note={t('scanCodeNote')}>
          <Camera onReceipt={(receipt) => add({ receipt })} />
        </Card>
      </div>
    </main>
  )
}

function Result({ genesis, receipt, record, state, problem }: Files) {
  if (problem !== undefined) return <Verdict isGood={false} text={problem} />
  if (receipt === undefined && record === undefined && state === undefined) return <Verdict text={t('noReceipt')} />
  if (genesis === undefined) return <Verdict text={t('noGenesis')} />
  try {
    const light = new LightClient(parseGenesis(genesis))
    if (record !== undefined) {
      const read = formatOf(record) === 'etalon-fleet-record' ? readFleetRecord : readBatchRecord
      return <BatchRecord {...read(light, nobleSuite, record, state)} />
    }
    if (receipt === undefined) return <StateAlone light={light} state={state ?? ''} />
    const checked = check(light, genesis, receipt)
    return state === undefined ? <Checked {...checked} /> : <Judged light={light} checked={checked} state={state} />
  } catch (error) {
    const { code, message } = error as EtalonError
    if (record === undefined) return <Verdict isGood={false} text={t('notVerified', { problem: String(message) })} />
    const advice = code === 'proof/not-proven' ? { note: t('recordNotProvenNote') } : {}
    return <Verdict isGood={false} text={t('recordNotProven', { problem: String(message) })} {...advice} />
  }
}

const Checked = (checked: CheckedReceipt) => (
  <>
    <ReceiptVerdict {...checked} />
    <Receipt {...checked} />
  </>
)

interface Proof {
  readonly light: LightClient
  readonly state: string
}

/** A receipt whose key is judged by a newer state of the instrument. */
function Judged({ light, checked, state }: Proof & { readonly checked: CheckedReceipt }) {
  try {
    const proven = readStateFile(light, nobleSuite.sha256, state)
    const current = { legal: judgeAnchored(proven, checked.receipt), knownAtHeight: proven.height }
    return <Checked {...checked} current={current} state={state} />
  } catch (error) {
    return <UnusedProof error={error} />
  }
}

/** A state file without a receipt. */
function StateAlone({ light, state }: Proof) {
  try {
    const { key, height, value } = readStateFile(light, nobleSuite.sha256, state)
    return (
      <>
        <Verdict text={t('proofAlone', { key, height })} />
        <Card title={key}>
          <Value value={value} />
        </Card>
      </>
    )
  } catch (error) {
    return <UnusedProof error={error} />
  }
}

const UnusedProof = ({ error }: { readonly error: unknown }) => (
  <Verdict isGood={false} text={t('proofNotUsed', { problem: String((error as Error).message) })} />
)

document.documentElement.lang = currentLanguage()
const proof = embedded('proof')
const embeddedFiles = {
  genesis: embedded('genesis'),
  state: embedded('state'),
  ...(proof === undefined ? {} : { [kindOf(proof) ?? 'receipt']: proof }),
}
const initial = Object.fromEntries(Object.entries(embeddedFiles).filter(([, text]) => text !== undefined)) as Files
render(<VerifyPage {...initial} />, document.getElementById('app') as HTMLElement)
