import { posix } from 'node:path'
import { getFormatFromId } from 'numfmt'
import { type NumberText, numberText } from './cell-text.js'
import { bufferOf, overLimit, PARTS_MAX, type Part } from './part.js'
import { isTextRun, type SheetOptions, sheetText } from './sheet.js'
import { eachElement } from './xml-elements.js'

/** Reads the sheets of an xlsx workbook (ECMA-376, part 1, section 18). */

/**
 * Maximum number of cell styles in a workbook.
 * @limit styles. Beyond the limit: The file is rejected.
 */
const STYLES_MAX = 65_536

const isTrue = (flag: string | undefined): boolean => flag === '1' || flag === 'true'
const VALUE = /<(?:\w{1,32}:)?(?:v|is|f)[\s>]/

/**
 * Returns the non-empty sheets, including hidden ones. Each is read as CSV.
 * @param wanted the name of the sheet that the caller will read. If that sheet exists, the check for empty sheets is
 * skipped, because it would unpack every sheet. The result then includes empty sheets too.
 */
export async function sheetParts(
  files: readonly Part[],
  wanted: string | undefined,
  options: SheetOptions,
): Promise<readonly Part[]> {
  const read = async (target: string): Promise<Uint8Array> => {
    const path = posix.resolve('/xl', target).slice(1).toLowerCase()
    const [file, duplicate] = files.filter(({ name }) => name.toLowerCase() === path)
    if (file === undefined || duplicate !== undefined) throw new Error(`it needs exactly one ${path}`)
    return await file.read()
  }
  const targets = new Map<string | undefined, string>()
  eachElement(await read('_rels/workbook.xml.rels'), ({ attributes: { Id, Type = '', Target = '' } }) => {
    if (targets.size > 2 * PARTS_MAX) throw overLimit(PARTS_MAX, 'parts')
    targets.set(Id, Target)
    targets.set(`type ${posix.basename(Type)}`, Target)
  })
  const sheets: { readonly name: string; readonly target: string }[] = []
  let epoch: 1900 | 1904 = 1900
  let isUncalculated = false
  eachElement(await read('workbook.xml'), ({ name, attributes }) => {
    if (name === 'workbookPr' && isTrue(attributes.date1904)) epoch = 1904
    if (name === 'calcPr') isUncalculated = isTrue(attributes.fullCalcOnLoad)
    if (name === 'sheet') sheets.push({ name: attributes.name ?? '', target: targets.get(attributes.id) ?? '' })
    if (sheets.length > PARTS_MAX) throw overLimit(PARTS_MAX, 'sheets')
  })
  const [strings, styles] = [targets.get('type sharedStrings'), targets.get('type styles')]
  const workbook = {
    strings: strings === undefined ? [] : stringsOf(await read(strings)),
    styles: styles === undefined ? [] : stylesOf(await read(styles), epoch),
    isUncalculated,
  }
  const isNamed = sheets.some(({ name }) => name === wanted)
  const parts: Part[] = []
  for (const { name, target } of sheets) {
    const xml = isNamed ? undefined : await read(target)
    if (xml !== undefined && !VALUE.test(bufferOf(xml).toString('latin1').replaceAll('\0', ''))) continue
    parts.push({ name, read: async () => Buffer.from(sheetText(xml ?? (await read(target)), workbook, options)) })
  }
  return parts
}

function stringsOf(xml: Uint8Array): readonly string[] {
  const strings: string[] = []
  let text = ''
  eachElement(xml, (element) => {
    if (isTextRun(element)) text += element.text
    if (element.name !== 'si') return
    strings.push(text)
    text = ''
  })
  return strings
}

function stylesOf(xml: Uint8Array, epoch: 1900 | 1904): readonly NumberText[] {
  const patterns = new Map<string, string>()
  const ids: string[] = []
  eachElement(xml, ({ name, parent, attributes: { numFmtId = '0', formatCode = '' } }) => {
    // Truncate the format to 255 characters, the most that spreadsheets allow.
    if (parent?.name === 'numFmts') patterns.set(numFmtId, formatCode.slice(0, 255))
    if (name === 'xf' && parent?.name === 'cellXfs') ids.push(numFmtId)
    if (Math.max(ids.length, patterns.size) > STYLES_MAX) throw overLimit(STYLES_MAX, 'styles')
  })
  return ids.map((id) => {
    let write: NumberText | undefined
    return (value) => {
      write ??= numberText((patterns.get(id) ?? getFormatFromId(Number(id))) || 'General', epoch)
      return write(value)
    }
  })
}
