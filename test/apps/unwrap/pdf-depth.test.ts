import { expect, it } from 'vitest'
import { pdfParts } from '../../../src/apps/unwrap/pdf.ts'

/** Returns a document whose only page has an attachment, below the given number of page tree nodes. */
function documentOf(levels: number): Buffer {
  const objects = [
    '<</Type/Catalog/Pages 2 0 R>>',
    ...Array.from({ length: levels }, (_, i) => `<</Type/Pages/Count 1/Kids[${i + 3} 0 R]>>`),
    `<</Type/Page/AF[<</F(a.csv)/EF<</F ${levels + 3} 0 R>>>>]>>`,
    '<</Length 1>>\nstream\nx\nendstream',
  ]
  let [body, table] = ['%PDF-1.7\n', `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`]
  for (const [i, object] of objects.entries()) {
    table += `${String(body.length).padStart(10, '0')} 00000 n \n`
    body += `${i + 1} 0 obj\n${object}\nendobj\n`
  }
  return Buffer.from(
    `${body}${table}trailer\n<</Size ${objects.length + 1}/Root 1 0 R>>\nstartxref\n${body.length}\n%%EOF\n`,
  )
}

it('a PDF document with a deep page tree keeps its attachment, or is rejected at a counted depth', async () => {
  const read = (levels: number) => pdfParts(documentOf(levels), { left: 1_000, spend: () => undefined })
  expect((await read(1_000)).parts).toMatchObject([{ name: 'a.csv' }])
  for (const levels of [1_001, 20_000]) await expect(read(levels)).rejects.toThrow('levels in its page tree')
})
