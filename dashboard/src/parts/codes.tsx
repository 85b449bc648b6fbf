import { encodeQR } from 'qr'
import { fromHex } from '../../../src/base/bytes.ts'
import type { VerifiedReceipt } from '../../../src/client/calls/verified-receipt.ts'
import { formatReceiptCode } from '../../../src/protocol/codec/receipt-code.ts'
import { useData } from '../live.ts'
import { t } from '../texts.ts'

/** QR codes on the printed page. */

/** A QR code that links a printout back to this page. */
export function AddressCode() {
  // A `file:` address is useless on a printout.
  if (location.protocol === 'file:') return null
  return <Code text={location.href} name={location.href} caption={t('addressCode')} />
}

/** A QR code that contains a receipt with its proof, so that the printout alone can be verified. */
export function ProofCode({ receipt, networkId }: { readonly receipt: VerifiedReceipt; readonly networkId: string }) {
  const format = async () => ({ digits: await formatReceiptCode(fromHex(networkId) as Uint8Array, receipt.proven) })
  const { data, error } = useData(format, receipt.transaction)
  if (data?.digits === undefined) return <p>{error ?? (data === undefined ? t('loading') : t('noProofCode'))}</p>
  return <Code text={data.digits} name={t('proof')} caption={t('proofCode')} isLarge />
}

export function Code(properties: {
  readonly text: string
  readonly name: string
  readonly caption: string
  readonly isLarge?: boolean
}) {
  const { text, name, caption, isLarge = false } = properties
  // Use less error correction for a large code, because bigger modules help a camera more than redundancy does.
  const image = encodeQR(text, 'svg', { ecc: isLarge ? 'low' : 'medium', border: 4 })
  return (
    <figure class={isLarge ? 'large' : ''}>
      <img src={`data:image/svg+xml,${encodeURIComponent(image)}`} alt={name} />
      <figcaption>{caption}</figcaption>
    </figure>
  )
}
