import type { XmlDocument, XmlElement } from 'libxml2-wasm'
import { EtalonError } from '../../../base/errors.ts'
import { parseUnit } from '../../../metrology/formats/frozen/units.ts'
import { attributeOf, children, only, select, textOf } from './xml.ts'

/** The fields of a digital calibration certificate that the registry needs (PTB, DCC schema 2.1 to 3.4). */
export interface Certificate {
  readonly identifier: string
  /** SHA-256 of the file, in hexadecimal. */
  readonly hash: string
  readonly schemaVersion: string
  readonly laboratory: string
  readonly items: readonly {
    readonly name: string
    readonly identifications: readonly { readonly issuer: string; readonly value: string }[]
  }[]
  readonly performed: { readonly begin: string; readonly end: string }
  /** Identifier of the certificate that this one amends or replaces, if it names one (schema 3). */
  readonly replaces: string | undefined
  /**
   * The distinct units in the certificate that are not part of the D-SI (the Digital System of Units). At most 16 are
   * listed.
   */
  readonly foreignUnits: readonly string[]
}

export const DCC_NAMESPACE = 'https://ptb.de/dcc'
export const SI_NAMESPACE = 'https://ptb.de/si'
const VERSIONS = /^(2\.[1-4]|3\.[0-4])\.\d+(-[0-9A-Za-z.-]{1,16})?$/
/**
 * Maximum number of non-D-SI units that a report names.
 * @bound units. Beyond the limit: Further ones are not named.
 */
const FOREIGN_UNITS_MAX = 16

/**
 * Extracts the fields of a certificate.
 * @param hash hash of the file
 * @throws EtalonError `dcc/not-a-dcc`, `dcc/other-version`, `dcc/incomplete`
 */
export function certificateOf(document: XmlDocument, hash: string): Certificate {
  const root = document.root
  if (root.name !== 'digitalCalibrationCertificate' || root.namespaceUri !== DCC_NAMESPACE) {
    const namespace = root.namespaceUri.slice(0, 96) || 'no namespace'
    const message = `the root element is ${root.name.slice(0, 96)} of ${namespace}, not digitalCalibrationCertificate of ${DCC_NAMESPACE}`
    throw new EtalonError('dcc/not-a-dcc', message)
  }
  const schemaVersion = attributeOf(root, 'schemaVersion') ?? ''
  if (!VERSIONS.test(schemaVersion)) {
    const message = `the schema version is ${schemaVersion.slice(0, 32) || '(none)'}`
    throw new EtalonError('dcc/other-version', message)
  }
  const data = only(root, DCC_NAMESPACE, 'administrativeData')
  const core = data && only(data, DCC_NAMESPACE, 'coreData')
  const needed = (what: string, value: string): string => {
    if (value !== '') return value
    throw new EtalonError('dcc/incomplete', `the certificate has no ${what}, or more than one`)
  }
  if (data === undefined || core === undefined) throw incomplete('administrativeData with coreData')
  const replaces = textOf(only(core, DCC_NAMESPACE, 'reportAmendedSubstituted', 'replacedUniqueIdentifier'))
  return {
    identifier: needed('uniqueIdentifier', textOf(only(core, DCC_NAMESPACE, 'uniqueIdentifier'))),
    hash,
    schemaVersion,
    laboratory: needed('name of the laboratory', nameOf(only(data, DCC_NAMESPACE, 'calibrationLaboratory', 'contact'))),
    items: itemsOf(data),
    performed: {
      begin: needed('beginPerformanceDate', dateOf(core, 'beginPerformanceDate')),
      end: needed('endPerformanceDate', dateOf(core, 'endPerformanceDate')),
    },
    replaces: replaces === '' ? undefined : replaces,
    foreignUnits: foreignUnits(root),
  }
}

function incomplete(what: string): EtalonError {
  return new EtalonError('dcc/incomplete', `the certificate has no ${what}, or more than one`)
}

/** Reads an xs:date without its time zone. Returns an empty string if it is missing or malformed. */
function dateOf(core: XmlElement, name: string): string {
  return /^(\d{4}-\d{2}-\d{2})(Z|[+-]\d{2}:\d{2})?$/.exec(textOf(only(core, DCC_NAMESPACE, name)))?.[1] ?? ''
}

/** Returns an element's name. If it is given in several languages, the first is used. */
function nameOf(element: XmlElement | undefined): string {
  const name = element && only(element, DCC_NAMESPACE, 'name')
  return name === undefined ? '' : textOf(children(name, DCC_NAMESPACE, 'content')[0])
}

function itemsOf(data: XmlElement): Certificate['items'] {
  const list = only(data, DCC_NAMESPACE, 'items')
  const items = list === undefined ? [] : children(list, DCC_NAMESPACE, 'item')
  if (items.length === 0) throw incomplete('item')
  return items.map((item, i) => {
    const identifications = only(item, DCC_NAMESPACE, 'identifications')
    const found = identifications === undefined ? [] : children(identifications, DCC_NAMESPACE, 'identification')
    return {
      name: nameOf(item) || `item ${i + 1}`,
      identifications: found.map((it) => ({
        issuer: textOf(only(it, DCC_NAMESPACE, 'issuer')) || 'other',
        value: textOf(only(it, DCC_NAMESPACE, 'value')) || '-',
      })),
    }
  })
}

function foreignUnits(root: XmlElement): readonly string[] {
  const foreign = new Set<string>()
  // Parse each distinct unit only once, because a long certificate repeats a few units many times.
  for (const unit of new Set(select(root, 'descendant::n:unit', SI_NAMESPACE).map(textOf))) {
    if (foreign.size < FOREIGN_UNITS_MAX && 'problem' in parseUnit(unit)) foreign.add(unit.slice(0, 64))
  }
  return [...foreign]
}
