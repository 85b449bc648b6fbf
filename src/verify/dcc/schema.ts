import { validateXML } from 'xmllint-wasm'
import { fromUtf8 } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'

/** Schemas name their imports by address. Without a network, a file of the same name replaces them. */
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
 * @throws EtalonError `dcc/bad-schema`
 */
export async function schemaProblem(xml: Uint8Array, files: readonly SchemaFile[]): Promise<string | undefined> {
  const [schema, ...preload] = files.map(({ name, bytes }) => ({
    fileName: name,
    contents: (fromUtf8(bytes) ?? '').replaceAll(LOCATION, '$1'),
  }))
  if (schema === undefined) return undefined
  const document = { fileName: 'certificate.xml', contents: xml }
  const { valid, errors, rawOutput } = await validateXML({ xml: document, schema, preload }).catch((cause: unknown) => {
    throw badSchema(cause instanceof Error ? cause.message : String(cause))
  })
  if (valid) return undefined
  const first = errors.find(({ loc }) => loc?.fileName === document.fileName)
  if (first === undefined) throw badSchema(rawOutput)
  return `line ${first.loc?.lineNumber}: ${first.message}`
}

const badSchema = (output: string): EtalonError =>
  new EtalonError('dcc/bad-schema', output.split('\n')[0] || 'the schema cannot be read')
