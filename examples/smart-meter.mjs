// Makes up a smart meter gateway for docs/how-to/check-a-smart-meter.md: its public key, and an export of two days.
// Usage: node examples/smart-meter.mjs FOLDER
import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const [folder] = process.argv.slice(2)
if (folder === undefined) {
  console.error('usage: node examples/smart-meter.mjs FOLDER')
  process.exit(2)
}

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' })
const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-64)
const NAME = '0100010800ff.1dem0087654321.sm'

const entries = Array.from({ length: 193 }, (_, index) => {
  const time = new Date(Date.UTC(2026, 1, 28, 23, 15 * index, 1)).toISOString().replace('.000', '')
  const value = 41_230_000 + 1_250 * index
  // The logical name, the status, the time, the value, the scaler and the unit.
  const signed = Buffer.from([NAME, 0, time, value, -1, 30].join(''))
  const signature = sign('sha256', signed, { key: privateKey, dsaEncoding: 'ieee-p1363' })
  return `<ns1:entry_gateway_signed id="${index + 1}">
  <ns2:value><ns2:long64>${value}</ns2:long64></ns2:value>
  <ns2:scaler>-1</ns2:scaler>
  <ns2:unit>30</ns2:unit>
  <ns2:status><ns2:unsigned>0</ns2:unsigned></ns2:status>
  <ns2:capture_time>${time}</ns2:capture_time>
  <ns2:smgw_signature>${Buffer.concat([signature, point]).toString('hex')}</ns2:smgw_signature>
</ns1:entry_gateway_signed>`
})

const xml = `<?xml version="1.0" encoding="UTF-8"?>
<ns1:object xmlns:ns1="urn:k461-dke-de:profile_generic-1" xmlns:ns2="urn:k461-dke-de:extension-1"><ns1:attributes>
<ns1:capture_objects><ns1:capture_object id="1"><ns2:logical_name>${NAME}</ns2:logical_name></ns1:capture_object></ns1:capture_objects>
<ns1:buffer><ns1:simple_data><ns1:column id="1">
${entries.join('\n')}
</ns1:column></ns1:simple_data></ns1:buffer>
</ns1:attributes></ns1:object>
`

mkdirSync(folder, { recursive: true })
writeFileSync(join(folder, 'export.xml'), xml)
writeFileSync(join(folder, 'gateway.pem'), publicKey.export({ type: 'spki', format: 'pem' }))
console.log(`wrote export.xml and gateway.pem to ${folder}`)
