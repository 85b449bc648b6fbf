import { render } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { type Language, LOCALES } from '../../src/apps/bills/index.ts'
import { type ChosenFile, ownFile, readFile, withFiles } from './chosen-files.ts'
import { judgeFiles } from './judge-files.tsx'
import { Camera } from './parts/camera.tsx'
import { Card } from './parts/card.tsx'
import { FileList } from './parts/file-list.tsx'
import { type Entered, FileVerdicts } from './parts/file-verdicts.tsx'
import { Verdict } from './parts/verdict.tsx'
import { VerifyHeader } from './parts/verify-header.tsx'
import { followSignOut } from './sign-out.ts'
import './plain-text.ts'
import './style.css'
import { chooseLanguageInAddress, currentLanguage } from './texts.ts'
import { t } from './verify-texts.ts'

/**
 * The verification page, "Check a bill": one file that checks receipts and series without a network. `etalon verify
 * --page` and `etalon meter check-record --page` write a copy that contains the genesis document and the proof, and
 * `etalon genesis --page` one that contains only the genesis document.
 */

/** All that the user has chosen and typed. What the page shows follows from it alone. */
interface Input extends Entered {
  readonly files: readonly ChosenFile[]
}

function VerifyPage({ initial }: { readonly initial: Input }) {
  const [input, setInput] = useState(initial)
  const [reading, setReading] = useState(0)
  const queue = useRef(Promise.resolve())
  const verdicts = useMemo(() => judgeFiles(input.files), [input.files])
  const add = (added: readonly ChosenFile[]): void => {
    setInput((it) => ({ ...it, files: withFiles(it.files, added) }))
    // Scroll to the result, which is off the screen on a phone while the camera is open.
    scrollTo(0, 0)
  }
  const choose = (list: readonly File[]): void => {
    if (list.length === 0) return
    setReading((count) => count + 1)
    // A large file that was chosen earlier must not replace a small one that is read sooner.
    queue.current = queue.current
      .then(async () => add(await Promise.all(list.map((file) => readFile(file, isPublished)))))
      .finally(() => setReading((count) => count - 1))
  }
  useEffect(() => onDrop(choose), [])
  return (
    <>
      <VerifyHeader onLanguage={(language) => reloadIn(language, input)} />
      <main>
        {reading > 0 ? (
          <Verdict text={t('readingFiles')} />
        ) : (
          <FileVerdicts
            verdicts={verdicts}
            entered={input}
            onEnter={(changes) => setInput((it) => ({ ...it, ...changes }))}
            prompt={t(isPublished ? 'noSeries' : 'noReceipt')}
          />
        )}
        <div class="unprinted">
          <Card title={t('chooseFiles')} note={t(isPublished ? 'chooseSeriesNote' : 'chooseFilesNote')}>
            <FileList
              files={input.files.filter(({ isEmbedded }) => !(isPublished && isEmbedded))}
              unused={verdicts.unused}
              onRemove={(file) => setInput((it) => ({ ...it, files: it.files.filter((other) => other !== file) }))}
            />
            <label class="button file-button">
              {t('chooseFiles')}
              <input
                type="file"
                multiple
                onChange={({ currentTarget }) => {
                  choose([...(currentTarget.files ?? [])])
                  // Otherwise a removed file could not be chosen again.
                  currentTarget.value = ''
                }}
              />
            </label>
          </Card>
          <Card title={t('scanCode')} note={t('scanCodeNote')}>
            <Camera onReceipt={(text) => add([ownFile('', text)])} />
          </Card>
        </div>
      </main>
    </>
  )
}

/** Takes the files that are dropped anywhere in the window. Returns a function that stops this. */
function onDrop(choose: (files: readonly File[]) => void): () => void {
  const listening = new AbortController()
  const take = (event: DragEvent): void => {
    if (!event.dataTransfer?.types.includes('Files')) return
    event.preventDefault()
    if (event.type === 'drop') choose([...event.dataTransfer.files])
  }
  for (const type of ['dragover', 'drop'] as const) addEventListener(type, take, listening)
  return () => listening.abort()
}

/** A change of language reloads the page, so the input waits in the history entry meanwhile. */
function reloadIn(language: Language, input: Input): void {
  chooseLanguageInAddress(language, () => {
    try {
      history.replaceState(input, '')
    } catch {
      // The files exceed the browser's limit for a history entry.
      history.replaceState({ ...input, files: embeddedFiles }, '')
    }
  })
}

/** Returns the document that `--page` put into the page. */
function embedded(id: string): readonly ChosenFile[] {
  const text = document.getElementById(id)?.textContent?.trim() ?? 'null'
  return text === 'null' ? [] : [{ ...ownFile('', JSON.parse(text) as string), isEmbedded: true }]
}

document.documentElement.lang = LOCALES[currentLanguage()]
document.title = `etalon: ${t('checkBill')}`
const embeddedFiles = ['genesis', 'proof', 'state'].flatMap(embedded)
/** Whether the page embeds only a genesis document. Whoever publishes such a page vouches for that network. */
const isPublished = embeddedFiles.length === 1
const initial = (history.state as Input | null) ?? { files: embeddedFiles, typed: {}, compared: {}, confirmedKeys: [] }
if (history.state !== null) history.replaceState(null, '')
followSignOut()
render(<VerifyPage initial={initial} />, document.getElementById('app') as HTMLElement)
