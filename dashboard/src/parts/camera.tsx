import { useEffect, useRef, useState } from 'preact/hooks'
import { quotedCode } from '../chosen-files.ts'
import { watchCamera } from '../scan.ts'
import { t } from '../verify-texts.ts'

/** A button that opens the camera. The camera closes as soon as a receipt is scanned. */
export function Camera({ onReceipt }: { readonly onReceipt: (receipt: string) => void }) {
  const [isOpen, setOpen] = useState(false)
  const [problem, setProblem] = useState<string>()
  const toggle = (): void => {
    setProblem(undefined)
    setOpen(!isOpen)
  }
  const end = (receipt?: string, reason?: string): void => {
    setOpen(false)
    setProblem(reason)
    if (receipt !== undefined) onReceipt(receipt)
  }
  return (
    <>
      <p>
        <button type="button" onClick={toggle}>
          {t(isOpen ? 'closeCamera' : 'openCamera')}
        </button>
      </p>
      {isOpen ? <View onEnd={end} /> : null}
      {problem === undefined ? null : (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
    </>
  )
}

function View({ onEnd }: { readonly onEnd: (receipt?: string, problem?: string) => void }) {
  const video = useRef<HTMLVideoElement>(null)
  const [other, setOther] = useState<string>()
  useEffect(() => {
    const closed = new AbortController()
    const end = (receipt?: string, problem?: string): void => {
      if (!closed.signal.aborted) onEnd(receipt, problem)
    }
    watchCamera(video.current as HTMLVideoElement, closed.signal, setOther).then(
      (receipt) => end(receipt, receipt === undefined ? t('cameraEnded') : undefined),
      (error: Error) => end(undefined, problemOf(error)),
    )
    return () => closed.abort()
  }, [])
  return (
    <>
      <video ref={video} class="camera" muted playsInline aria-label={t('cameraView')} />
      <p class="note" role="status">
        {other === undefined ? t('cameraNote') : t('foreignCode', { text: quotedCode(other) })}
      </p>
    </>
  )
}

function problemOf({ name, message }: Error): string {
  if (!isSecureContext) return t('cameraInsecure')
  if (name === 'NotFoundError') return t('noCamera')
  return name === 'NotAllowedError' ? t('cameraRefused') : t('cameraProblem', { problem: message })
}
