import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../base/compiled-file.js'

/** The page without content. The path is the same from the compiled module and from the bundle. */
const PAGE = fileURLToPath(compiledFile('dashboard/verify.html'))

/**
 * Returns a web page that verifies a proof offline, in any browser. It contains the proof and the genesis document as
 * they were written.
 * @param proof receipt, or record of a batch as `etalon meter extract` writes it. Without it, the page is one to publish,
 * and accepts only files of this network
 * @param state newer state file of the instrument, by which the page judges the key of a reading
 */
export function verificationPage(genesis: string, proof?: string, state?: string): string {
  let page = readFileSync(PAGE, 'utf8')
  for (const [id, text] of Object.entries({ genesis, proof, state }))
    if (text !== undefined) page = insert(page, id, text)
  return page
}

function insert(page: string, id: string, text: string): string {
  const place = `<script type="application/json" id="${id}">`
  // `<` could begin a closing tag, which would end the script.
  const json = JSON.stringify(text).replaceAll('<', '\\u003c')
  return page.replace(`${place}null`, () => place + json)
}
