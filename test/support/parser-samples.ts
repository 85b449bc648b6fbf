import { toBase64, utf8 } from '../../src/base/bytes.ts'
import { readContainer } from '../../src/metrology/formats/containers/container.ts'
import { parseKeyText } from '../../src/metrology/formats/containers/key-text.ts'
import { fromBase58, toBase58 } from '../../src/metrology/formats/frozen/base58.ts'
import { fromBase64Url } from '../../src/metrology/formats/frozen/base64url.ts'
import { fromBase32, fromBinaryText } from '../../src/metrology/formats/frozen/binary-text.ts'
import { parseOcmfTime } from '../../src/metrology/formats/frozen/civil-time.ts'
import { parseDecimal } from '../../src/metrology/formats/frozen/decimal.ts'
import { parseJsonText } from '../../src/metrology/formats/frozen/json-text.ts'
import { parseJws } from '../../src/metrology/formats/frozen/jws.ts'
import { parseObis } from '../../src/metrology/formats/frozen/obis.ts'
import { parseQuantity } from '../../src/metrology/formats/frozen/quantity.ts'
import { parseIsoTime, parseShortTime } from '../../src/metrology/formats/frozen/record-time.ts'
import { readMeterRecord } from '../../src/metrology/formats/frozen/records/formats.ts'
import type { MeterFormatName } from '../../src/metrology/formats/frozen/records/record.ts'
import { parseUnit } from '../../src/metrology/formats/frozen/units.ts'
import { parseXmlText } from '../../src/metrology/formats/frozen/xml-text.ts'
import { jwsOf, ocmfOf, testKey } from '../contracts/pki-support.ts'
import { chargeItValue, spkiOf } from './field-files.ts'
import {
  alfenRecord,
  bytesOf,
  edl40Sml,
  householdSml,
  isaSml,
  mennekesXml,
  pcdfRecord,
  signedMeterValue,
} from './meter-records.ts'

/** A parser of src/metrology/formats with valid inputs. It rejects an input with a problem or with `undefined`. */
export interface Parser {
  readonly parse: (text: string) => object | undefined
  readonly samples: readonly [string, ...string[]]
}

export const STRONG_KEY = testKey('p256', 831)
export const WEAK_KEY = testKey('secp192r1', 832)

const reading = { TM: '2026-03-01T10:00:00,000+0100 S', TX: 'B', RV: 1.5, RI: '1-b:1.8.0', RU: 'kWh', ST: 'G' }
const ocmf = ocmfOf(STRONG_KEY, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', RD: [reading, { RV: '2', TX: 'E' }] })
const [alfen, pcdf, spki] = [alfenRecord(WEAK_KEY), pcdfRecord(STRONG_KEY), spkiOf(STRONG_KEY)]
const base64 = (text: string): string => toBase64(utf8(text))
const record = (format: MeterFormatName, ...samples: Parser['samples']): Parser => ({
  parse: (text) => readMeterRecord(format, text),
  samples,
})

export const RECORD_PARSERS = {
  ocmf: record('ocmf', ocmf),
  alfen: record('alfen', alfen),
  pcdf: record('pcdf', pcdf),
  sml: record('sml', edl40Sml(WEAK_KEY), edl40Sml(STRONG_KEY, { compensated: 9 }), isaSml(STRONG_KEY), householdSml()),
  mennekes: record('mennekes', mennekesXml(WEAK_KEY)),
  'signed-meter-value': record('signed-meter-value', signedMeterValue(STRONG_KEY)),
} satisfies Record<MeterFormatName, Parser>

export const PARSERS = {
  ...RECORD_PARSERS,
  container: {
    parse: readContainer,
    samples: [
      `<values><value><signedData format="OCMF">${ocmf}</signedData><publicKey>${spki}</publicKey></value></values>`,
      `[10:00] >> ${JSON.stringify([2, { signedMeterData: base64(ocmf), publicKey: base64(spki) }])}\n[3,{}]`,
      `Receipt\n${ocmf}|${spki}\n"${ocmf.replaceAll('"', '""')}";${alfen}\n${pcdf}\n${base64(alfen)}`,
      JSON.stringify({
        signedMeterValues: [chargeItValue(WEAK_KEY)],
        signed: { signed_values: [{ signed_data: alfen }] },
      }),
      householdSml().repeat(2),
    ],
  },
  key: {
    parse: (text) => parseKeyText(text, 'p256'),
    samples: [
      `Key: ${spki.replaceAll(/..(?!$)/g, '$&:')}`,
      base64(`oca:base16:asn1:${spki}`),
      `-----BEGIN PUBLIC KEY-----\n${toBase64(bytesOf(spki))}\n-----END PUBLIC KEY-----`,
      `did:key:z${toBase58(bytesOf(`8024${STRONG_KEY.compressed}`))}`,
      JSON.stringify({
        crv: 'P-256',
        x: Buffer.from(STRONG_KEY.key.slice(2, 66), 'hex').toString('base64url'),
        y: Buffer.from(STRONG_KEY.key.slice(66), 'hex').toString('base64url'),
      }),
    ],
  },
  jws: { parse: parseJws, samples: [jwsOf('ES256', STRONG_KEY, '{"sub":"m","iat":1767225600.25,"counter":4}')] },
  xml: { parse: parseXmlText, samples: [`<?x?><a:b c="&#65;" d=''><!--x--><e/>&lt;&#x41;<![CDATA[<]]></a:b>`] },
  json: { parse: parseJsonText, samples: ['{"a":[-1.5e+3,true,null,"\\u00e4\\n"],"b":{}}'] },
  unit: { parse: parseUnit, samples: ['\\kilo\\watt\\hour', '\\metre\\tothe{0.5}\\per\\second'] },
  quantity: {
    parse: (text) => {
      const [value = '', unit = '', uncertainty, coverageFactor, coverageProbability] = text.split(' ')
      return parseQuantity({ value, unit, uncertainty, coverageFactor, coverageProbability })
    },
    samples: ['20.05 \\degreecelsius 0.02 2 0.95'],
  },
  decimal: { parse: parseDecimal, samples: ['-12.50', '1.5e-3'] },
  obis: { parse: parseObis, samples: ['1-b:1.8.0*255', '01-00:98.08.00.FF', '0100010800ff'] },
  'time of OCMF': { parse: parseOcmfTime, samples: ['2026-03-01T10:00:00,000+0100'] },
  'time of RFC 3339': { parse: parseIsoTime, samples: ['2026-03-01T10:00:00.250-02:30'] },
  'short time': { parse: parseShortTime, samples: ['260301100000'] },
  base32: { parse: fromBase32, samples: ['MZXW6YTBOI======'] },
  base58: { parse: fromBase58, samples: ['112NEpo7TZRRrLZSi2U'] },
  base64url: { parse: fromBase64Url, samples: ['-_8AZQ'] },
  'binary text': { parse: fromBinaryText, samples: ['1b 1B 00', 'Zm9v\nYg=='] },
} satisfies Record<string, Parser>
