import { type DecodeOpts, decodeQRBatch, type Size } from 'qr/decode.js'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import { parseReceiptCode } from '../../src/protocol/codec/receipt-code.ts'

/** The contents of the QR codes in a picture. Empty if there are none. */
export interface Scanned {
  /** Text of a receipt file. */
  readonly receipt?: string
  /** Content of a code that holds no receipt. */
  readonly other?: string
}

/**
 * Pictures are scaled down to this many pixels on their longest side. More would cost memory without helping the scan.
 */
const SIDE_MAX = 4_096

/** A code that is blurred at full size can be readable when the picture is smaller. */
const SCALES = [1, 0.7, 0.5]

/** Searches a photo or a scan. @throws Error if the browser cannot read the file as a picture */
export async function scanPicture(file: Blob): Promise<Scanned> {
  const picture = await createImageBitmap(file)
  const { width, height } = picture
  const fitting = Math.min(1, SIDE_MAX / Math.max(width, height))
  let found: Scanned = {}
  for (const scale of SCALES) {
    const size = { width: Math.ceil(width * fitting * scale), height: Math.ceil(height * fitting * scale) }
    found = { ...found, ...(await scan(picture, size, { effort: Infinity, timeLimit: Infinity })) }
    if (found.receipt !== undefined) break
  }
  picture.close()
  return found
}

async function scan(picture: CanvasImageSource, size: Size, options: DecodeOpts = {}): Promise<Scanned> {
  const { width, height } = size
  const context = new OffscreenCanvas(width, height).getContext('2d') as OffscreenCanvasRenderingContext2D
  // Saved pictures of codes can be transparent.
  context.fillStyle = 'white'
  context.fillRect(0, 0, width, height)
  context.drawImage(picture, 0, 0, width, height)
  const image = context.getImageData(0, 0, width, height)
  // A printed receipt has two codes, so the first one found may be the wrong one.
  const [results = []] = await decodeQRBatch([image], { ...options, maxSize: size })
  let found: Scanned = {}
  for (const text of results) {
    if (typeof text !== 'string') continue
    const receipt = await parseReceiptCode(nobleSuite.sha256, text)
    found = { ...found, ...(receipt === undefined ? { other: text } : { receipt }) }
  }
  return found
}

const CAMERA = { facingMode: 'environment', width: { ideal: 1_920 }, height: { ideal: 1_080 } }

/** The pause between scans, which gives the browser time to render the video. */
const PAUSE_MS = 100

/**
 * Shows the camera's video until a receipt is scanned, the signal aborts or the stream ends. Then it turns the camera
 * off.
 * @param show called with each QR code that is not a receipt
 * @returns the text of the receipt file, if one was scanned
 * @throws Error if there is no camera, or the user denies access
 */
export async function watchCamera(
  video: HTMLVideoElement,
  signal: AbortSignal,
  show: (other: string) => void,
): Promise<string | undefined> {
  const stream = await navigator.mediaDevices.getUserMedia({ video: CAMERA })
  try {
    // The reader may have closed the camera before the browser allowed it.
    if (signal.aborted) return undefined
    video.srcObject = stream
    await video.play()
    while (stream.active && !signal.aborted) {
      const { receipt, other } = await scan(video, { width: video.videoWidth, height: video.videoHeight })
      if (receipt !== undefined) return receipt
      if (other !== undefined) show(other)
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
    }
    return undefined
  } finally {
    for (const track of stream.getTracks()) track.stop()
  }
}
