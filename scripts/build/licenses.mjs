import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolders } from './bundled-packages.mjs'

const APACHE = readFileSync(new URL('../../LICENSE', import.meta.url), 'utf8')
const MIT_TERMS = /Permission is hereby granted.*?DEALINGS\s+IN\s+THE\s+SOFTWARE\./s
/** A license with all its terms is longer than this, and a reference to one is shorter. */
const TERMS_LENGTH_MIN = 500

/** Returns the texts of the files in a folder whose names fit a pattern. */
const textsIn = (folder, pattern) =>
  readdirSync(folder)
    .filter((file) => pattern.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'))

/** Returns the license files of a package, or else the MIT license in its README with the line of its copyright. */
function ownTerms(folder) {
  const files = textsIn(folder, /^(licen[cs]e|notice)/i)
  if (files.length > 0) return files
  const inReadme = new RegExp(`Copyright \\(c\\)[^\\n]*\\s+${MIT_TERMS.source}`, 's')
  return textsIn(folder, /^readme/i).flatMap((text) => inReadme.exec(text) ?? [])
}

/**
 * Returns the licenses of the packages in a bundle. They must accompany every copy of their code.
 * @throws if a package has no text of its license, and that is neither Apache 2.0 nor MIT
 */
export function licensesOf(output) {
  const packages = packageFolders(output).map((folder) => ({
    ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')),
    terms: ownTerms(folder),
  }))
  const [mit] = packages.flatMap(({ terms }) => MIT_TERMS.exec(terms.join()) ?? [])
  const appendix = new Set()
  const texts = packages.map(({ name, version, license, author, terms }) => {
    const entry = [`${name} ${version} (${license})`, ...terms].join('\n\n')
    if (terms.join().length >= TERMS_LENGTH_MIN) return entry
    if (license === 'MIT' && mit !== undefined) return `${entry}\n\nCopyright (c) ${author.name ?? author}\n\n${mit}`
    if (!/^Apache-2\.0( OR|$)/.test(license)) throw new Error(`${name} has no text of its license ${license}`)
    appendix.add(APACHE)
    return `${entry}\n\nIt is used under the Apache License 2.0, whose text is at the end of this file.`
  })
  return [...texts, ...appendix].join(`\n\n${'-'.repeat(80)}\n\n`)
}
