/** Reads tables, and the numbers and dates in their cells. */

export {
  type DateOrder,
  dateOrderOption,
  dateOrdersOf,
  expandCompactDate,
  readClock,
  readDate,
  readDateInAnyOrder,
  serialDate,
} from './dates.ts'
export { byReason, type DroppedLines, droppedFields, LISTED_LINES_MAX } from './dropped.ts'
export {
  type DecimalMark,
  decimalMarkOf,
  isBlank,
  isSpreadsheetError,
  possibleDecimals,
  possibleNumbers,
  possibleNumbersWith,
} from './numbers.ts'
export {
  badTable,
  CSV_DIALECT,
  HEAD_LINES_MAX,
  inFile,
  LINE_BREAK,
  type PartOptions,
  quoted,
  type Row,
  readTableText,
  refuseBinary,
  rowOf,
  rowsOf,
  separatorOf,
  TABLE_LINES_MAX,
  withPathInErrors,
} from './records.ts'
export { countsRows, isBareIdTitle, isRowNumberTitle, numbersRows } from './row-numbers.ts'
export {
  columnNamed,
  type Dropped,
  parseTable,
  plainTitle,
  REPEATED_HEADER,
  type Table,
  titleList,
  whyNoData,
  widthOf,
} from './table.ts'
export { TableFile } from './table-file.ts'
