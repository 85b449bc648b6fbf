import { writeFileSync } from 'node:fs'
import { XmlDocument, XsdValidator } from 'libxml2-wasm'
import { describe, expect, it } from 'vitest'
import { schemaProblem } from '../../../src/apps/certificates/dcc/schema.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
const schema = (body: string): string => `<schema xmlns="http://www.w3.org/2001/XMLSchema">${body}</schema>`
const ELEMENT = '<element xmlns="http://www.w3.org/2001/XMLSchema" name="a" type="int"/>'
const INCLUDING = schema('<include schemaLocation="v1/1.xsd"/>')

const problemOf = (xml: string, ...schemas: readonly string[]): string | undefined =>
  schemaProblem(
    Buffer.from(xml),
    schemas.map((text, i) => ({ name: `${i}.xsd`, bytes: Buffer.from(text) })),
  )

describe('validation against an XML schema', () => {
  it('reports the line of the problem, even in a long file', () => {
    expect(problemOf(`${'\n'.repeat(70_000)}<a>x</a>`, schema(ELEMENT))).toMatch(/^line 70001: Element 'a': 'x' is not/)
  })

  it('reports which schema is damaged', () => {
    expect(() => problemOf('<a>1</a>', INCLUDING, '\n<a')).toThrow('1.xsd, line 2: ')
  })

  it('does not reuse a schema from an earlier call', () => {
    expect(problemOf('<a>1</a>', INCLUDING, schema(ELEMENT))).toBeUndefined()
    expect(() => problemOf('<a>1</a>', INCLUDING)).toThrow('failed to load "1.xsd"')
  })

  it("expands a schema's internal entities, but never reads an external entity from disk", () => {
    const declaring = (entity: string): string => `<!DOCTYPE schema [<!ENTITY e ${entity}>]>${schema('&e;')}`
    writeFileSync(at('element'), ELEMENT)
    expect(problemOf('<a>1</a>', declaring(`'${ELEMENT}'`))).toBeUndefined()
    expect(problemOf('<a>1</a>', declaring(`SYSTEM '${at('element')}'`))).toContain('No matching global declaration')
  })

  it('does not compute an XPath for each error', () => {
    const validator = XsdValidator.fromDoc(XmlDocument.fromString(schema(ELEMENT)))
    const details = [expect.not.objectContaining({ xpath: '/a' })]
    expect(() => validator.validate(XmlDocument.fromString('<a/>'))).toThrow(expect.objectContaining({ details }))
  })
})
