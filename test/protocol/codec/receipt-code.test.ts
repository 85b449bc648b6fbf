import { deflateRawSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { encodeReceipt, sealHeader } from '../../../src/protocol/codec/block.ts'
import { formatProvenReceipt, type ProvenReceipt } from '../../../src/protocol/codec/proven-receipt.ts'
import {
  formatReceiptCode,
  parseReceiptCode,
  RECEIPT_CODE_MESSAGE_BYTES_MAX,
} from '../../../src/protocol/codec/receipt-code.ts'
import { encodeWire, wire } from '../../../src/protocol/codec/wire.ts'
import type { Receipt, ReplicaSignature, SealedHeader, ViewLink } from '../../../src/protocol/types/index.ts'
import { digestOf, hashOf, NETWORK_ID, sha256 } from './samples.ts'

const SIGNATURES: readonly ReplicaSignature[] = [0, 2, 3].map((replica) => ({
  replica,
  signature: new Uint8Array([...hashOf(`r ${replica}`), ...hashOf(`s ${replica}`)]),
}))

const headerAt = (height: number, timeMs = 1_764_000_000_000): SealedHeader =>
  sealHeader(sha256, {
    ...{ height, timeMs, transactions: 4 },
    previous: digestOf(`previous ${height}`),
    value: digestOf(`value ${height}`),
    transactionRoot: digestOf('transactions'),
    receiptRoot: digestOf('receipts'),
    stateRoot: digestOf('state'),
    view: digestOf('view'),
    contracts: digestOf('contracts'),
  })

const certify = ({ header, hash }: SealedHeader, view = 0) =>
  ({
    kind: 'accept',
    view,
    cid: header.height,
    regency: 5,
    digest: header.value,
    header: hash,
    signatures: SIGNATURES,
  }) as const

function provenWith(result: Uint8Array, more: Partial<ProvenReceipt> = {}): ProvenReceipt {
  const events = [{ name: 'pki/anchored', data: utf8('{"instrument":"meter-7 °C"}') }]
  const receipt: Receipt = { transaction: digestOf('id'), status: 'done', code: '', detail: '', result, events }
  const sealed = headerAt(7)
  const finality = { headers: [], certificate: certify(sealed) }
  const path = [hashOf('left'), hashOf('right')]
  return { receipt, receiptBytes: encodeReceipt(receipt), index: 2, path, sealed, finality, ...more }
}

const replicas = SIGNATURES.map(({ replica: id }) => ({
  ...{ id, organization: `org${id}`, consensusKey: digestOf(`key ${id}`), peerId: `peer${id}`, addresses: [] },
}))
const link: ViewLink = { view: { id: 1, replicas }, sealed: headerAt(5), certificate: certify(headerAt(5)) }

const SIMPLE = provenWith(utf8('{"counter":17}'))

describe("a receipt's QR code", () => {
  it.each([
    ['of the first view', SIMPLE],
    [
      'whose certificate is of a later block and view',
      provenWith(utf8('1'), {
        finality: { headers: [headerAt(8), headerAt(9)], certificate: certify(headerAt(9), 1) },
        views: [link],
      }),
    ],
  ])('round-trips a receipt %s', async (_, proven) => {
    const digits = await formatReceiptCode(NETWORK_ID, proven)
    expect(digits).toMatch(/^[0-9]{1000,7089}$/)
    expect(await parseReceiptCode(sha256, digits ?? '')).toBe(formatProvenReceipt(NETWORK_ID, proven))
  })

  it.each([
    ['too long for a QR code', Array.from({ length: 90 }, (_, i) => digestOf(`${i}`)).join('')],
    ['longer than readers accept', 'a'.repeat(RECEIPT_CODE_MESSAGE_BYTES_MAX)],
  ])('is not generated if the receipt is %s', async (_, result) => {
    expect(await formatReceiptCode(NETWORK_ID, provenWith(utf8(`"${result}"`)))).toBeUndefined()
  })
})

describe('parsing a QR code', () => {
  /** Returns the digits of any bytes. */
  const digitsOf = (bytes: Uint8Array): string => BigInt(`0x${Buffer.from(bytes).toString('hex')}`).toString()
  const packed = (message: Uint8Array): string => digitsOf(new Uint8Array([1, ...deflateRawSync(message)]))
  const message = (header: SealedHeader, network = NETWORK_ID, { receiptBytes } = SIMPLE): Uint8Array =>
    encodeWire(wire.ReceiptCode, { network, header: header.bytes, receipt: receiptBytes })
  const long = provenWith(utf8(`"${'a'.repeat(RECEIPT_CODE_MESSAGE_BYTES_MAX)}"`))

  it.each([
    ['an empty string', ''],
    ['text', 'https://example.org'],
    ['a number in another notation', '0x01'],
    ['a single zero', '0'],
    ['a version alone', '1'],
    ['a code with an unknown version', digitsOf(new Uint8Array([2, ...deflateRawSync(message(headerAt(7)))]))],
    ['more digits than a code holds', '1'.repeat(7_090)],
    ['digits that do not inflate', '1'.repeat(7_089)],
    ['an empty message', packed(new Uint8Array())],
    ['bytes that are not a protobuf message', packed(new Uint8Array(200).fill(0xff))],
    ['a message with a short network id', packed(message(headerAt(7), new Uint8Array(31)))],
    ['a message with an out-of-range time', packed(message(headerAt(7, Number.MAX_SAFE_INTEGER)))],
    ['a message that is too long', packed(message(headerAt(7), NETWORK_ID, long))],
  ])('finds no receipt in %s', async (_, digits) => {
    expect(await parseReceiptCode(sha256, digits)).toBeUndefined()
  })

  it('finds a receipt in a message that has a network id, a header and the receipt bytes', async () => {
    expect(await parseReceiptCode(sha256, packed(message(headerAt(7))))).toContain('etalon-receipt-1')
  })

  it('neither throws nor returns the original receipt if a digit is changed', async () => {
    const digits = (await formatReceiptCode(NETWORK_ID, SIMPLE)) ?? ''
    for (let at = 0; at < digits.length; at += 31) {
      const changed = `${digits.slice(0, at)}${(Number(digits[at]) + 1) % 10}${digits.slice(at + 1)}`
      expect(await parseReceiptCode(sha256, changed)).not.toBe(formatProvenReceipt(NETWORK_ID, SIMPLE))
    }
  })
})
