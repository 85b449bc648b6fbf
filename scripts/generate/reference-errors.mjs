// Generates docs/reference/errors.md from the error catalogue and the refusals of the contracts.
import { ERROR_GROUPS } from '../../dist/src/base/error-catalogue.js'
import { RUNTIME_REFUSALS } from '../../dist/src/contracts/engine/describe.js'
import { newestVersions } from '../../dist/src/contracts/engine/next-version.js'
import { BUILT_IN_CONTRACTS } from '../../dist/src/contracts/index.js'

const HEADER = `# Errors

Every foreseeable error has a stable code, a message with the relevant values, and a remedy. The command line prints them on standard error
and, with \`--json\`, as the last line of standard output:

\`\`\`
error keys/too-open: keys.json is readable by others
  what to do: Run \`chmod 600 keys.json\`.
\`\`\`

\`\`\`json
{ "error": { "code": "keys/too-open", "message": "keys.json is readable by others", "remedy": "Run \`chmod 600 keys.json\`." } }
\`\`\`

Codes are never renamed or reused. \`npm run codegen\` generates this page, and \`npm run check\` fails if it is outdated.
`

const table = (rows, first = 'code') =>
  [`| ${first} | meaning | what to do |`, '|---|---|---|', ...rows.map((cells) => `| ${cells.join(' | ')} |`)].join(
    '\n',
  )

const rowsOf = (errors) =>
  Object.entries(errors).map(([code, { title, remedy, status }]) => [
    `\`${code}\``,
    `${title}${status === undefined ? '' : ` (${status})`}.`,
    remedy,
  ])

/** @param page the existing page */
export function errorsPage(page) {
  const groups = Object.values(ERROR_GROUPS).map(({ title, intro, errors }) =>
    [`## ${title}`, ...(intro === undefined ? [] : [intro]), table(rowsOf(errors))].join('\n\n'),
  )
  const runtime = [
    '## Refusals by any contract',
    'The transaction changed nothing. If it was ordered, its refusal has a receipt with a proof.',
    table(rowsOf(RUNTIME_REFUSALS)),
  ].join('\n\n')
  const contracts = newestVersions(BUILT_IN_CONTRACTS).map(({ name, refusals }) => {
    const own = Object.entries(refusals).filter(([code]) => !(code in RUNTIME_REFUSALS))
    return [`## Refusals by the ${name} contract`, table(rowsOf(Object.fromEntries(own)))].join('\n\n')
  })
  const peers = page.slice(page.indexOf('## Reasons between replicas'))
  return [HEADER.trimEnd(), ...groups, runtime, ...contracts, peers.trimEnd()].join('\n\n').concat('\n')
}
