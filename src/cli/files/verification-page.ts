import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../base/compiled-file.ts'

/** The page template. Its path is the same from the compiled module and from the bundle. */
const PAGE = fileURLToPath(compiledFile('dashboard/verify.html'))

/**
 * Returns a web page that verifies a proof offline, in any browser. It embeds the proof and the genesis document
 * verbatim.
 * @param proof a receipt, or a batch record from `etalon meter extract`. Without it, the page is meant for publishing,
 * and accepts only files from this network
 * @param state a newer state file for the instrument, which the page uses to judge the reading's key
 */
export function verificationPage(genesis: string, proof?: string, state?: string): string {
  let page = readFileSync(PAGE, 'utf8')
  for (const [id, text] of Object.entries({ genesis, proof, state }))
    if (text !== undefined) page = insert(page, id, text)
  return page
}

function insert(page: string, id: string, text: string): string {
  const place = `<script type="application/json" id="${id}">`
  // Escape `<`, because it could start a closing tag and end the script element.
  const json = JSON.stringify(text).replaceAll('<', '\\u003c')
  return page.replace(`${place}null`, () => place + json)
}
