/** Finds the voters' addresses, and watches their certificates. */

export { AddressBook, storedHints } from './address-book.ts'
export { isAnnounced } from './hint-file.ts'
export { LinkCertificates } from './link-certificates.ts'
export { readViewsPage } from './views-page.ts'
export { VoterSearch } from './voter-search.ts'
