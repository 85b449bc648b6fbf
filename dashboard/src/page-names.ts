/** The pages of later-pages.tsx. Any other address leads to the first page. */
const LATER_PAGES = [
  'network',
  'blocks',
  'block',
  'transaction',
  'instruments',
  'instrument',
  'approval',
  'fuel',
  'measuring',
  'logbook',
  'privacy',
  'governance',
  'search',
  'state',
  'organizations',
  'contracts',
  'api',
] as const

export type LaterPage = (typeof LATER_PAGES)[number]

export const pageNamed = (name: string): LaterPage | 'home' => LATER_PAGES.find((it) => it === name) ?? 'home'
