const BROWSER_CONNECTIONS = `
export const fetchReplica = (url, init) => fetch(url, init)
export const resolvedFirst = async (urls) => urls
export const shownAddress = (url) => url
export const socketOptions = () => ({})`

/** A plugin for the bundles of web pages, because browsers look names up themselves. */
export const withoutLookups = {
  name: 'without-lookups',
  load: (id) => (/\/client\/transport\/connections\.[jt]s$/.test(id) ? BROWSER_CONNECTIONS : undefined),
}
