import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

// Messages are written for people and may be reworded, so code must branch on codes and typed fields. This test finds
// the usual ways of matching a message. It goes by names, so it misses a message in a variable with another name.

const ROOT = join(import.meta.dirname, '..')
const FOLDERS = ['src', 'dashboard/src', 'bench', 'clients/python/src']

/** A bare `message` is usually a protocol message or a meter's record, so only that of an error counts. */
const TEXT = String.raw`(?:(?:(?:error|cause)\)?\??\.message|\b(?:problem|remedy|advice|detail|stale))\b|errorMessage\(\w+\))`
const MATCHES = [
  String.raw`${TEXT}\??\.(?:includes|startsWith|endsWith|match|search|indexOf|startswith|endswith)\(`,
  String.raw`\.(?:test|exec|search|match|fullmatch)\((?:\w+\??\.)*${TEXT}\)`,
  String.raw`(?:${TEXT}|\bmessage) [!=]==? ['"\x60][^'"\x60]* `,
  String.raw`" (?:not )?in (?:str\(error\)|(?:\w+\.)*${TEXT})`,
].map((source) => new RegExp(source))

/** The files that may match messages, by reason, with the number of lines that do. */
const EXCEPTIONS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'the message comes from LevelDB, PostgreSQL, `fetch` or the operating system': {
    'src/apps/postgres/permanent-errors.ts': 1,
    'src/base/disk-full.ts': 1,
    'src/client/transport/dial-errors.ts': 1,
    'src/ledger/blocks/content-store.ts': 1,
    'src/ledger/corrupt.ts': 1,
    'src/ledger/level/storage.ts': 1,
    'src/ledger/open-ledger.ts': 2,
  },
  'the text comes from frozen or deployed code, or from a receipt, so it cannot change': {
    'bench/code.ts': 1,
    'src/apps/code/build.ts': 1,
    'src/apps/measuring/parameters.ts': 1,
    'src/metrology/formats/containers/container.ts': 2,
  },
  'the match only adapts the text for display': {
    'src/apps/tables/records.ts': 1,
    'src/apps/fuel/surveys/pool/member.ts': 1,
  },
  'the campaign checks the code and the remedy that an operator reads': {
    'bench/chaos/disks/trial.ts': 2,
    'bench/chaos/storage/gateway.ts': 3,
    'bench/chaos/storage/trial.ts': 2,
  },
}

const isMatching = (line: string): boolean => MATCHES.some((pattern) => pattern.test(line))

it.each([
  "if (error.message.startsWith('no such')) return",
  "errorMessage(cause).includes('no such')",
  'const isLost = /lost/.test(status.advice)',
  "if (message === 'a submission failed') halt()",
  "receipt?.detail.includes('fuel')",
  'if "cut off" in answer.stale:',
  '_PATTERN.fullmatch(self.stale)',
])('recognizes %s as matching a message', (line) => {
  expect(isMatching(line)).toBe(true)
})

it('no code matches messages, apart from the listed exceptions', () => {
  const found: Record<string, number> = {}
  for (const folder of FOLDERS) {
    for (const name of readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })) {
      if (!/\.(?:tsx?|py)$/.test(name)) continue
      const { length } = readFileSync(join(ROOT, folder, name), 'utf8')
        .split('\n')
        .filter(isMatching)
      if (length > 0) found[`${folder}/${name}`] = length
    }
  }
  expect(found).toEqual(Object.assign({}, ...Object.values(EXCEPTIONS)))
})
