import { describe, expect, it } from 'vitest'
import { isProblem } from '../../../src/metrology/formats/frozen/problem.ts'
import {
  childOf,
  elementsNamed,
  parseXmlText,
  XML_TEXT_DEPTH_MAX,
  XML_TEXT_ELEMENTS_MAX,
} from '../../../src/metrology/formats/frozen/xml-text.ts'

const rootOf = (text: string) => {
  const document = parseXmlText(text)
  if (isProblem(document)) throw new Error(document.problem)
  return document.root
}

describe('parseXmlText', () => {
  it('reads elements, attributes and text, and strips namespace prefixes from element names', () => {
    const root = rootOf(
      '\uFEFF<?xml version="1.0"?>\n<!-- a > b --><v:values xmlns:v="urn:x"><v:value id=\'1\'> a&amp;&#98;&#x63; <i/></v:value ></v:values>\n',
    )
    expect([root.name, root.attributes.get('xmlns:v')]).toEqual(['values', 'urn:x'])
    expect(childOf(root, 'value')).toMatchObject({ text: 'a&bc', attributes: new Map([['id', '1']]) })
  })

  it('keeps CDATA sections as they are', () => {
    expect(rootOf('<a>x<![CDATA[<b>&amp;]]></a>').text).toBe('x<b>&amp;')
  })

  it("reports each element's start and end offsets", () => {
    const text = '<r><p a="1">x</p><q><p/></q></r>'
    expect(elementsNamed(rootOf(text), 'p').map(({ span }) => text.slice(...span))).toEqual(['<p a="1">x</p>', '<p/>'])
  })

  it.each([
    ['a document type', '<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>', 'not XML, or a document type'],
    ['an unknown entity', '<a>&e;</a>', 'an unknown reference'],
    ['a character that does not exist', '<a>&#x110000;</a>', 'an unknown reference'],
    ['an unknown entity in an attribute', '<a b="&e;"/>', 'an attribute of a is invalid'],
    ['an attribute that occurs twice', '<a b="1" b="2"/>', 'an attribute of a is invalid or occurs twice'],
    ['a wrong end tag', '<a><b></a></b>', 'the end tag a has no start'],
    ['a missing end tag', '<a><b></b>', 'it ends too early'],
    ['an empty document', '', 'it ends too early'],
    ['two root elements', '<a/><b/>', 'more than one root element'],
    ['text outside the root element', '<a/>x', 'text outside of the root'],
    ['too many levels', '<a>'.repeat(XML_TEXT_DEPTH_MAX + 1), `more than ${XML_TEXT_DEPTH_MAX} levels`],
    ['too many elements', `<a>${'<b/>'.repeat(XML_TEXT_ELEMENTS_MAX)}</a>`, `more than ${XML_TEXT_ELEMENTS_MAX}`],
  ])('rejects %s', (_, text, problem) => {
    expect(parseXmlText(text)).toEqual({ problem: expect.stringContaining(problem) })
  })
})
