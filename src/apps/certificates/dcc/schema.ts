import {
  ParseOption,
  XmlBufferInputProvider,
  XmlDocument,
  XmlError,
  XmlLibError,
  XsdValidator,
  xmlCleanupInputProvider,
  xmlRegisterInputProvider,
} from 'libxml2-wasm'
import { XmlErrorStruct } from 'libxml2-wasm/lib/libxml2.mjs'
import { fromUtf8, utf8 } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { readXml } from './xml.ts'

// Disable the library's computation of each error's node path by patching it, since there is no option for this. The
// computation takes quadratic time in the number of invalid siblings, and only the line number is needed.
XmlErrorStruct.node = () => 0

/** Schemas refer to their imports by URL. To work offline, each URL is reduced to its file name. */
const LOCATION = /(\bschemaLocation\s*=\s*["'])[^"']*\/(?=[^/"']+["'])/g

export interface SchemaFile {
  /** Name of the file, without its folder. */
  readonly name: string
  readonly bytes: Uint8Array
}

/**
 * Checks a document against XML schemas (W3C XML Schema 1.0).
 * @param files schema of the document, followed by the schemas that it imports
 * @returns the first problem, or `undefined` if the document matches
 * @throws EtalonError `dcc/bad-schema`, and as `readXml`
 */
export function schemaProblem(xml: Uint8Array, files: readonly SchemaFile[]): string | undefined {
  const [main] = files
  if (main === undefined) return undefined
  // libxml2 has no file system and no network. It can open only these buffers.
  xmlRegisterInputProvider(new XmlBufferInputProvider(Object.fromEntries(files.map((it) => [it.name, localized(it)]))))
  let schema: XmlDocument | undefined
  let validator: XsdValidator | undefined
  try {
    // Substitute entities, because the W3C's schemas declare some.
    schema = XmlDocument.fromBuffer(localized(main), { url: main.name, option: ParseOption.XML_PARSE_NOENT })
    validator = XsdValidator.fromDoc(schema)
    readXml(xml, validator.validate.bind(validator))
    return undefined
  } catch (error) {
    if (!(error instanceof XmlError)) throw error
    const [first] = error instanceof XmlLibError ? error.details : []
    if (first === undefined) throw new EtalonError('dcc/bad-schema', `${main.name} cannot be used: ${error.message}`)
    const problem = `line ${first.line}: ${first.message.split('\n')[0]}`
    if (validator !== undefined) return problem
    throw new EtalonError(
      'dcc/bad-schema',
      first.file === undefined ? first.message.trim() : `${first.file}, ${problem}`,
    )
  } finally {
    validator?.dispose()
    schema?.dispose()
    xmlCleanupInputProvider()
  }
}

const localized = ({ bytes }: SchemaFile): Uint8Array => utf8((fromUtf8(bytes) ?? '').replaceAll(LOCATION, '$1'))
