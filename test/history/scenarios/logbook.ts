import type { Call, Driver } from '../driver.ts'
import { call } from '../generate/network.ts'
import { DECIMALS, EXPONENTS, PREFIX_WORDS, UNIT_WORDS } from '../generate/quantities.ts'
import { ODD_CHARACTERS, sha256 } from '../generate/world.ts'

const record = (changed: object): Call =>
  call('logbook.record', 'lab', {
    category: 'c',
    subject: 's',
    quantities: [{ name: 'q', value: '1', unit: '\\metre', ...changed }],
  })

const UNITS = [
  ...UNIT_WORDS.flatMap((word) => ['', '\\kilo', '\\deci', '\\kibi'].map((prefix) => `${prefix}\\${word}`)),
  ...UNIT_WORDS.map((word) => `\\${word}\\tothe{2}`),
  ...PREFIX_WORDS.flatMap((word) => [`\\${word}\\metre`, `\\${word}\\bit`]),
  ...EXPONENTS.flatMap((it) => [`\\metre\\tothe{${it}}`, `\\mole\\per\\metre\\tothe{${it}}`]),
  ...['m', '\\', '\\metre ', '\\Metre', '\\kilo', '\\kilo\\kilo', '\\kilo{1}\\metre', '\\metre{1}', '\\tothe{2}'],
  ...[
    '\\metre\\tothe',
    '\\metre\\tothe{}',
    '\\per\\metre',
    '\\metre\\per',
    '\\metre\\per{1}\\mole',
    '\\metre\\per\\metre',
  ],
  ...[
    '\\metre\\per\\mole\\per\\second',
    '\\one\\per\\second\\mole',
    '\\one\\per\\percent',
    '\\percent\\percent',
    '\\one\\one',
  ],
  ...[
    '\\one\\per\\percent\\second',
    '\\metre\\per\\ppm\\ppm',
    '\\metre\\kilo\\metre\\metre',
    '\\metre\\tothe{12}\\metre',
  ],
  '\\metre\\tothe{12}\\metre\\tothe{1_12}',
  ...[12, 13].map((count) => `\\one\\per${'\\metre'.repeat(count)}`),
  ...[16, 17].map((count) => '\\one'.repeat(count)),
  ...[127, 128].map((count) => `aa${'\u{1f600}'.repeat(count)}`),
  // The canonical form of this exponent is longer, and the whole unit has 256 and 257 characters.
  ...['naturalunittime', 'astronomicalunit'].map((last) => {
    const words = PREFIX_WORDS.slice(0, 11).map((prefix) => `\\${prefix}\\lux\\tothe{5.5}`)
    return `${words.join('')}\\bel\\${last}`
  }),
]

async function quantities(driver: Driver): Promise<void> {
  const expanded = { uncertainty: '0', coverageFactor: '2', coverageProbability: '0.95' }
  await driver.block([
    ...UNITS.map((unit) => record({ unit })),
    ...['value', ...Object.keys(expanded)].flatMap((name) => DECIMALS.map((it) => record({ ...expanded, [name]: it }))),
    ...Object.keys(expanded).flatMap((name) => [record({ [name]: '1' }), record({ ...expanded, [name]: undefined })]),
    ...['a', 'A-9 z', '9', 'a_', 'é', 'a'.repeat(32)].map((distribution) => record({ ...expanded, distribution })),
    record({ distribution: 'normal' }),
  ])
}

const dcc = (identifier: string, changed: object = {}, from = 'lab'): Call =>
  call('logbook.registerDcc', from, {
    identifier,
    hash: sha256(identifier),
    schemaVersion: '3.3.0',
    laboratory: 'l',
    items: [{ name: 'i', identifications: [] }],
    performed: { begin: '2026-01-01', end: '2026-01-01' },
    ...changed,
  })

async function certificates(driver: Driver): Promise<void> {
  const months = Array.from({ length: 14 }, (_, month) => `2026-${`${month}`.padStart(2, '0')}`)
  const days = [...months, '2024-02', '2000-02', '1900-02', '2200-02'].flatMap((month) =>
    ['00', '01', '28', '29', '30', '31', '32'].map((day) => `${month}-${day}`),
  )
  await driver.aside(() =>
    driver.block([
      ...days.map((day) => dcc(day, { performed: { begin: day, end: day } })),
      dcc('a', { performed: { begin: '2026-02-30', end: '2026-03-01' } }),
      dcc('b', { performed: { begin: '2026-02-01', end: '2026-02-30' } }),
      ...['é'.repeat(200), `${'é'.repeat(200)}a`].map((identifier) => dcc(identifier)),
      ...ODD_CHARACTERS.flatMap((it) => [dcc(`a${it}`), dcc(`a${it}a`)]),
    ]),
  )
  const revocation = call('logbook.revokeDcc', 'lab', { identifier: 'often', reason: 'wrong' })
  await driver.block(Array.from({ length: 34 }, (_, i) => [dcc('often', { hash: sha256(`${i}`) }), revocation]).flat())
  await driver.must(dcc('shared', { hash: sha256('a') }), dcc('shared', { hash: sha256('b') }, 'ptb'))
  for (const hash of ['a', 'b', 'c']) await driver.ask('logbook.dcc', { identifier: 'shared', hash: sha256(hash) })
  // The answer for two large certificates exceeds the limit of the engine.
  const items = Array.from({ length: 70 }, () => ({ name: 'i'.repeat(512), identifications: [] }))
  await driver.must(dcc('large 1', { items }), dcc('large 2', { items }))
  await driver.ask('logbook.dccs')
}

export async function logbookScenario(driver: Driver): Promise<void> {
  await quantities(driver)
  await certificates(driver)
  const subjects = [...ODD_CHARACTERS, ...Array.from({ length: 101 }, (_, i) => `${i}`)]
  await driver.must(...subjects.map((it) => call('logbook.record', 'lab', { category: it, subject: it, payload: '' })))
  for (const page of [{}, { after: 'z' }]) {
    await driver.ask('logbook.subjects', page)
    await driver.ask('logbook.categories', page)
  }
}
