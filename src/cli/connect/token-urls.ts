import { EtalonError } from '../../base/errors.ts'
import { distinctUrls, REPLACE_SHARED_TOKEN } from '../../client/transport/bearer-token.ts'
import { tokenHash } from '../../node/config/index.ts'
import type { SubmitOptions } from '../command.ts'
import { endpointsOfFolder, readUrls, sourceOf, urlsOf } from '../network.ts'
import { usage } from '../output.ts'
import type { Context } from './contexts.ts'

/**
 * Returns the only addresses to which a command or service may send a token. They come from the first of these that
 * applies: `--token-url`, an `etalon up` folder, the context, or the only address. No replica is asked, because any
 * could claim to be the token's owner.
 * @param owner the context, if the token comes from it. Such a token stays with the context's replica, even if
 *   ETALON_URL names others.
 * @returns no address if the token belongs to no replica of the folder
 * @throws EtalonError `cli/usage`, `cli/unreadable`
 */
export function tokenUrlsOf(token: string, options: SubmitOptions, owner?: Context): readonly string[] {
  const named = options.tokenUrl?.flatMap(readUrls) ?? []
  const source = sourceOf(options)
  const folder = options.up ?? source.folder
  if (folder !== undefined) return urlsInFolder(folder, token, options.organization, named)
  if (named.length > 0) return named
  const context = owner ?? source.context
  if (context === undefined)
    return soleAddress(urlsOf(options), "Name your organization's replica with --token-url URL.")
  if (context.tokenUrl !== undefined) return context.tokenUrl.flatMap(readUrls)
  const step = "Remove the context, and add it again with --token-url URL for your organization's replica."
  return soleAddress(context.url.flatMap(readUrls), step)
}

/** A token with several addresses, of which the user has named none for it. */
export class TokenUrlMissing extends EtalonError {}

/** The order of addresses decides nothing, because organizations often share one list. */
function soleAddress(urls: readonly string[], step: string): readonly string[] {
  const addresses = distinctUrls(urls)
  if (addresses.length <= 1) return addresses
  const message = `--token-url is required with a token and ${addresses.length} addresses`
  throw new TokenUrlMissing('cli/usage', message, { remedy: `${step} ${REPLACE_SHARED_TOKEN}` })
}

/**
 * Finds the token's replica by the hashes in the folder's configs, because a reader names no organization, and a
 * submitter may name the wrong one.
 * @param named the addresses in `--token-url`, such as that of a proxy
 */
function urlsInFolder(
  folder: string,
  token: string,
  organization: string | undefined,
  named: readonly string[],
): readonly string[] {
  const replicas = endpointsOfFolder(folder)
  const hash = tokenHash(token)
  const issuers = replicas.filter(({ tokenHashes }) => tokenHashes.includes(hash))
  const candidates = issuers.length > 0 ? issuers : replicas
  const ofOrganization = candidates.filter((replica) => replica.organization === organization)
  const own = ofOrganization.length > 0 ? ofOrganization : issuers
  if (named.length === 0) return own.map(({ url }) => url)
  const foreign = replicas.find((replica) => named.includes(replica.url) && !own.includes(replica))
  if (foreign === undefined || own.length === 0) return named
  throw usage(
    `--token-url ${foreign.url} is the replica of ${foreign.organization}, which did not issue the token`,
    'Omit --token-url.',
  )
}
