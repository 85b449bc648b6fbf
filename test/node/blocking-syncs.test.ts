import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

/** A running replica never waits for a disk sync on its main thread, except to save its key file. */

/** The files that may block, with the functions through which they make their callers block too. */
const BLOCKING = {
  // Helpers
  'platform/files.ts': ['syncFolderOf'],
  'platform/private-files.ts': ['writeNewSynced'],
  'platform/create-file.ts': ['createFile'],
  'platform/new-file.ts': ['writeNewFile', 'writeNewJson'],
  'platform/replace-file.ts': ['replaceFile'],
  'ledger/level/keep-file.ts': ['linkOrCopy'],
  // The key file
  'node/keys/keystore.ts': [
    'writeReplicaKeys',
    'replaceReplicaKeys',
    'writeSecretFile',
    'replaceSecretFile',
    'writeSecretText',
  ],
  'node/keys/key-ring.ts': [],
  // Before a replica starts, and after it has stopped
  'ledger/level/clean-stop.ts': [],
  'ledger/level/damaged-logs.ts': [],
  'ledger/level/kept-logs.ts': [],
  'ledger/level/torn-bytes.ts': [],
  'ledger/tables/table-repair.ts': [],
  'node/create-node.ts': [],
  'node/identity/writable-keys.ts': ['withWritableKeys'],
  'node/startup/claim-identity.ts': [],
  'node/startup/open-storage.ts': [],
  'node/startup/setup.ts': [],
  'node/identity/starts.ts': ['countStart', 'countStop'],
  'node/storage/missing-contracts.ts': ['noteContracts'],
  // Commands, which have a process of their own
  'node/config/network-files.ts': [],
  'node/config/observer-files.ts': [],
  'node/keys/unused-key.ts': ['unusedKey'],
  'node/storage/ledger-backup.ts': ['backUpLedger'],
  'ledger/copy/copy-bytes.ts': ['copyBytes'],
  'ledger/copy/live-copy.ts': ['copyLiveLedger', 'copyLiveDatabase'],
}

const HELPERS = Object.values(BLOCKING).flat()
const sourceOf = (file: string): string => readFileSync(`src/${file}`, 'utf8')
const importedBy = (source: string): string[] =>
  [...source.matchAll(/^import \{([^}]*)\}/gm)].flatMap(([, names]) => names.match(/\w+/g) ?? [])

function blocks(source: string): boolean {
  if (/\bf(data)?syncSync\b|\bO_D?SYNC\b/.test(source)) return true
  if (/\b(write|append)FileSync\b/.test(source) && /\bflush\b/.test(source)) return true
  return importedBy(source).some((name) => HELPERS.includes(name))
}

it('outside src/apps, src/cli and src/sim, only the listed source files use blocking disk syncs', () => {
  const files = readdirSync('src', { recursive: true }).filter((file) => /^(?!(apps|cli|sim)\/).*\.ts$/.test(file))
  expect(files.filter((file) => blocks(sourceOf(file))).sort()).toEqual(Object.keys(BLOCKING).sort())
})

it('creating a node calls no blocking helpers other than those for startup and shutdown', () => {
  const steps = ['startup/setup.ts', 'startup/open-storage.ts', 'startup/claim-identity.ts', 'create-node.ts']
  const source = steps.map((file) => sourceOf(`node/${file}`)).join('')
  const calls = source.match(new RegExp(`\\b(${HELPERS.join('|')})(?=\\()`, 'g'))
  expect(calls).toEqual(['withWritableKeys', 'noteContracts', 'countStart', 'countStop'])
})
