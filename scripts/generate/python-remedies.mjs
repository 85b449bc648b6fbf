// Generates the remedies of the Python client from the error catalogue and the refusals of the contracts.
import { ERRORS } from '../../dist/src/base/error-catalogue.js'
import { RUNTIME_REFUSALS } from '../../dist/src/contracts/engine/describe.js'
import { BUILT_IN_CONTRACTS } from '../../dist/src/contracts/index.js'

/** Returns the text of clients/python/src/etalon/generated/remedies.py. */
export function remediesModule() {
  const entries = Object.assign({}, ...BUILT_IN_CONTRACTS.map((it) => it.refusals), RUNTIME_REFUSALS, ERRORS)
  const lines = Object.keys(entries)
    .sort()
    .map((code) => `    ${JSON.stringify(code)}: ${JSON.stringify(entries[code].remedy)},\n`)
  return `# Made by \`npm run codegen\` from the error catalogue and the refusals of the contracts.
"""The remedy of each error and refusal, by its code."""

REMEDIES: dict[str, str] = {
${lines.join('')}}
`
}
