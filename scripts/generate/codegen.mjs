// Generates the static protobuf code from src/protocol/codec/etalon.proto, the types of the calls of the built-in contracts,
// the schemas of the HTTP API's responses, and the client's type of the status.
// `--check` writes nothing and fails when the committed code is not what the schema gives.
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contractCalls, contractNames } from './contract-calls.mjs'
import { responseSchemas, schemasModule } from './response-schemas.mjs'
import { statusType } from './status-type.mjs'

const root = new URL('../..', import.meta.url).pathname
const wire = join(root, 'src/protocol/codec/generated')
const check = process.argv.includes('--check')
const out = mkdtempSync(join(tmpdir(), 'etalon-codegen-'))
const FILES = [
  [wire, 'wire.js'],
  [wire, 'wire.d.ts'],
  [join(root, 'src/contracts/generated'), 'calls.ts'],
  [join(root, 'src/node/api/generated'), 'schemas.ts'],
  [join(root, 'src/client/generated'), 'status.ts'],
]

const pbjs = (file, ...options) =>
  execFileSync(
    process.execPath,
    [
      join(root, 'node_modules/protobufjs-cli/bin/pbjs'),
      ...['-t', 'static-module', '-w', 'esm', '--force-number', '--no-create', '--no-verify'],
      ...['--no-delimited', '--no-service', '--no-typeurl', '--no-convert', '-r', 'etalon'],
      ...['-o', join(out, file), ...options, join(root, 'src/protocol/codec/etalon.proto')],
    ],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  )

/** Returns TypeScript in the format of the project. */
const formatted = (name, text) =>
  execFileSync(
    process.execPath,
    [join(root, 'node_modules/@biomejs/biome/bin/biome'), 'check', '--write', `--stdin-file-path=${name}`],
    { cwd: root, input: text, encoding: 'utf8' },
  )

// The types come from the comments of the code, the code itself is kept without them.
pbjs('wire.js', '--dts')
pbjs('wire.js', '--no-comments')

writeFileSync(join(out, 'calls.ts'), formatted('calls.ts', contractCalls(contractNames())))
const schemas = responseSchemas()
writeFileSync(join(out, 'schemas.ts'), schemasModule(schemas))
writeFileSync(join(out, 'status.ts'), formatted('status.ts', statusType(schemas.NodeStatus)))

if (check) {
  const stale = FILES.filter(
    ([folder, file]) => readFileSync(join(out, file), 'utf8') !== readFileSync(join(folder, file), 'utf8'),
  )
  rmSync(out, { recursive: true })
  if (stale.length > 0) {
    process.stderr.write(
      `generated code is stale: ${stale.map(([, file]) => file).join(', ')}; run \`npm run codegen\`\n`,
    )
    process.exit(1)
  }
} else {
  for (const [folder, file] of FILES) copyFileSync(join(out, file), join(folder, file))
  rmSync(out, { recursive: true })
}
