import { posix } from 'node:path'
import { getFormatFromId } from 'numfmt'
import { type NumberText, numberText } from './cell-text.ts'
import { overLimit, PARTS_MAX, type Part } from './part.ts'
import { isTextRun, type SheetOptions, sheetBytes } from './sheet.ts'
import { eachElement, WORKBOOK_TEXT_MAX, xmlText } from './xml-elements.ts'

/** Reads the sheets of an xlsx workbook (ECMA-376, part 1, section 18). */

/**
 * Maximum number of cell styles in a workbook.
 * @bound styles. Beyond the limit: The file is rejected.
 */
const STYLES_MAX = 65_536

/**
 * Maximum number of shared strings in a workbook. The largest sheet uses fewer.
 * @bound strings. Beyond the limit: The file is rejected.
 */
const STRINGS_MAX = 8_388_608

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
  const read = async (target: string): Promise<string> => {
    const path = posix.resolve('/xl', target).slice(1).toLowerCase()
    const [file, duplicate] = files.filter(({ name }) => name.toLowerCase() === path)
    if (file === undefined || duplicate !== undefined) throw new Error(`it needs exactly one ${path}`)
    return xmlText(await file.read())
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
    stringAt: stringsOf(strings === undefined ? undefined : await read(strings)),
    styles: styles === undefined ? [] : stylesOf(await read(styles), epoch),
    isUncalculated,
  }
  const isNamed = sheets.some(({ name }) => name === wanted)
  const parts: Part[] = []
  for (const { name, target } of sheets) {
    const xml = isNamed ? undefined : await read(target)
    if (xml !== undefined && !VALUE.test(xml)) continue
    parts.push({ name, read: async () => sheetBytes(xml ?? (await read(target)), workbook, options) })
  }
  return parts
}

/** Keeps the shared strings in one buffer, because millions of short strings would take several times their size. */
function stringsOf(xml: string | undefined): (index: number) => string | undefined {
  if (xml === undefined) return () => undefined
  // A character takes at most three bytes. The system provides the pages only when they are written.
  const bytes = Buffer.alloc(3 * xml.length)
  const starts = new Uint32Array(STRINGS_MAX + 1)
  let [count, size] = [0, 0]
  eachElement(xml, (element) => {
    if (isTextRun(element)) size += bytes.write(element.text, size)
    if (size - (starts[count] ?? 0) > WORKBOOK_TEXT_MAX) throw overLimit(WORKBOOK_TEXT_MAX, 'characters in a cell')
    if (element.name !== 'si') return
    if (count === STRINGS_MAX) throw overLimit(STRINGS_MAX, 'shared strings')
    starts[++count] = size
  })
  return (index) =>
    Number.isInteger(index) && index >= 0 && index < count
      ? bytes.toString('utf8', starts[index], starts[index + 1])
      : undefined
}

function stylesOf(xml: string, epoch: 1900 | 1904): readonly NumberText[] {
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
