// Holds the layers of docs/architecture.md, and holds the check itself: it must have read modules, and it must find a
// violation that is planted for it.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cruise } from 'dependency-cruiser'
import extractTSConfig from 'dependency-cruiser/config-utl/extract-ts-config'

const root = fileURLToPath(new URL('../..', import.meta.url))
process.chdir(root)
const ruleSet = createRequire(import.meta.url)(join(root, '.dependency-cruiser.cjs'))

async function violations(paths) {
  const { output } = await cruise(
    paths,
    { ...ruleSet.options, ruleSet: { forbidden: ruleSet.forbidden }, validate: true },
    undefined,
    { tsConfig: extractTSConfig(join(root, 'tsconfig.json')) },
  )
  return output.summary
}

function fail(message) {
  process.stderr.write(`${message}\n`)
  process.exitCode = 1
}

const FOLDERS = ['src', 'bench', 'dashboard/src']
const { violations: found, totalCruised } = await violations(FOLDERS)
for (const { from, to, rule } of found) fail(`${rule.name}: ${from} imports ${to}`)
const files = FOLDERS.flatMap((folder) => readdirSync(folder, { recursive: true })).filter((file) =>
  /\.tsx?$/.test(file),
).length
if (totalCruised < files) fail(`the import check read ${totalCruised} modules of ${files}`)

/** Each planted import must be found under its rule. */
const PLANTED = [
  ['consensus', "import 'node:fs'", 'pure-folders-know-no-platform'],
  ['consensus', "import 'src/ledger/keyspaces.ts'", 'consensus-does-not-know-its-neighbours'],
  ['protocol/chain', "import 'src/consensus/index.ts'", 'protocol/chain-knows-nothing-above'],
  ['protocol/codec', "import 'src/replica/index.ts'", 'protocol/codec-knows-nothing-above'],
  ['replica', "import 'libp2p'", 'only-p2p-knows-libp2p'],
  ['replica/execution', "import 'src/replica/ordering/index.ts'", 'replica/execution-knows-only-subsystems-below'],
  ['replica/intake', "import 'src/replica/sync/index.ts'", 'replica/intake-knows-only-subsystems-below'],
  ['replica/sync', "import 'src/replica/execution/executor.ts'", 'replica/execution-is-used-through-its-index'],
  ['p2p', "import 'level'", 'only-the-stores-know-level'],
  ['apps/gateway/store', "import 'level'", 'one-function-opens-leveldb'],
  ['client', "import 'src/replica/index.ts'", 'the-client-knows-nothing-of-the-node'],
  ['contracts/engine', "import 'src/contracts/identity/records.ts'", 'the-engine-knows-no-contract'],
  ['contracts/sandbox', "import 'src/contracts/identity/model.ts'", 'the-sandbox-knows-no-contract'],
  ['cli', "import 'src/contracts/identity/keys.ts'", 'contracts/identity-is-used-through-its-index-or-model'],
  ['contracts/pki', "import 'src/contracts/pki/retired/texts.ts'", 'contracts/pki-today-needs-nothing-retired'],
  ['client', "import 'src/contracts/index.ts'", 'the-client-knows-only-types-of-the-contracts'],
  ['metrology/rules', "import 'src/metrology/formats/corrections.ts'", 'contracts-reach-only-frozen-parsers'],
  ['node', "import 'src/apps/measuring/index.ts'", 'the-engine-and-the-sdk-know-no-application'],
  ['client', "import 'src/apps/bills/index.ts'", 'the-engine-and-the-sdk-know-no-application'],
  ['cli', "import 'src/apps/fuel/commitments.ts'", 'apps/fuel-is-used-through-its-index'],
  ['apps/gateway', "import 'src/apps/records/pki.ts'", 'apps/records-is-used-through-its-index'],
  ['apps/unwrap', "import 'src/apps/tables/index.ts'", 'apps/unwrap-knows-nothing-above'],
  ['apps/logbook', "import 'src/apps/records/index.ts'", 'apps/logbook-does-not-know-its-neighbours'],
  ['apps', "import './other.ts'", 'every-application-has-a-layer'],
  ['cli', "import 'src/apps/code/browser.ts'", 'only-the-dashboard-uses-browser-indexes'],
  ['base', "import 'src/base/crypto/index.ts'", 'base-knows-nothing-above'],
  ['node/api', "import 'src/node/interface.ts'", 'node/api-does-not-know-its-neighbours'],
  ['node/keys', "import 'src/node/machine/index.ts'", 'node/keys-knows-only-folders-below'],
  ['cli', "import 'src/node/machine/disk.ts'", 'node/machine-is-used-through-its-index'],
  ['node', "import type { B } from './other.ts'\nexport type A = B[]", 'no-cycles'],
]
for (const [parent, code, rule] of PLANTED) {
  const folder = mkdtempSync(join('src', parent, 'planted-'))
  try {
    const file = join(folder, 'planted.ts')
    writeFileSync(file, `${code.replace("'src/", `'${relative(folder, 'src')}/`)}\n`)
    // Closes a circle of types if the planted file imports it.
    writeFileSync(join(folder, 'other.ts'), "import type { A } from './planted.ts'\nexport type B = { a: A }\n")
    const { violations: planted } = await violations([join('src', parent, basename(folder))])
    if (!planted.some((it) => it.rule.name === rule && it.from.startsWith(folder)))
      fail(`the import check misses a planted ${rule}`)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
if (process.exitCode === undefined) process.stderr.write(`import layers hold in ${totalCruised} modules\n`)
