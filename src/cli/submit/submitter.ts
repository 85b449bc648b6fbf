import { readAnyMemberPart } from '../../apps/operations/index.ts'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import { type ClientSigner, type Identity, type MemberKey, p256Signer, readMemberKey } from '../../entries/client.ts'
import { BEARER_TOKEN, createSigner, readSecretFile, readSecretText } from '../../node/keys/index.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import type { KeyType } from '../../protocol/types/index.ts'
import type { SubmitOptions } from '../command.ts'
import { type Context, currentContext } from '../connect/contexts.ts'
import { TokenUrlMissing, tokenUrlsOf } from '../connect/token-urls.ts'
import { usage } from '../output.ts'
import { externalSigner } from './external-signer.ts'

/** Who submits a transaction: a member with a key, or a client with a bearer token for its organization's replica. */
export interface Submitter {
  readonly identity: Identity
  readonly token?: string
  /** The only addresses that may receive the token. Set whenever `token` is. */
  readonly tokenUrls?: readonly string[]
}

const CHOICE = 'Use --key FILE, or --organization ORG --client NAME --token-file FILE.'

/**
 * Returns the submitter given in the options, or else the one in the current context.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function submitterOf(options: SubmitOptions): Submitter {
  const context = hasOptions(options) ? undefined : currentContext()
  const { key, organization, client, tokenFile } = context ?? options
  if (key !== undefined) {
    if ([organization, client, tokenFile].some((option) => option !== undefined)) {
      throw usage('--key cannot be used with --organization, --client or --token-file', CHOICE)
    }
    return { identity: memberIdentity(key) }
  }
  if (organization === undefined || client === undefined || tokenFile === undefined) {
    throw usage('no submitter given', CHOICE)
  }
  const bearer = bearerOf(tokenFile, options, context)
  if (bearer.tokenUrls.length === 0) {
    throw usage(`${organization} has no replica to send the token to`, 'Check --organization, or use --token-url URL.')
  }
  return { identity: { organization, client }, ...bearer }
}

/** Reads a token for replicas. It always comes with its addresses. */
function bearerOf(path: string, options: SubmitOptions, owner?: Context) {
  const token = readToken(path)
  return { token, tokenUrls: tokenUrlsOf(token, options, owner) }
}

/**
 * Returns the credentials for reading, from the options or the current context. Reads are anonymous by default. A token
 * is enough on its own, without a client name.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function optionalReader(options: SubmitOptions): Partial<Submitter> {
  const { key, tokenFile } = options
  if (key !== undefined && tokenFile !== undefined)
    throw usage('--key cannot be used with --token-file', 'Use one of them.')
  if (tokenFile !== undefined) return bearerOf(tokenFile, options)
  if (key !== undefined) return { identity: memberIdentity(key) }
  return hasOptions(options) ? {} : contextReader(options)
}

/**
 * Returns the current context's credentials. A replica may allow anonymous reads, so an unreadable file must not fail
 * the read, and nothing may prompt for a passphrase.
 */
function contextReader(options: SubmitOptions): Partial<Submitter> {
  try {
    const context = currentContext()
    const { key, tokenFile } = context ?? {}
    if (key !== undefined) return { identity: lazyMember(key) }
    return tokenFile === undefined ? {} : bearerOf(tokenFile, options, context)
  } catch (error) {
    if (error instanceof EtalonError && !(error instanceof TokenUrlMissing)) return {}
    throw error
  }
}

/** Returns a member key whose file is opened only on first use. */
function lazyMember(path: string): MemberKey {
  let member: MemberKey | undefined
  const opened = (): MemberKey => {
    member ??= memberIdentity(path)
    return member
  }
  return {
    get organization() {
      return opened().organization
    },
    signer: {
      get keyType() {
        return opened().signer.keyType
      },
      get publicKey() {
        return opened().signer.publicKey
      },
      sign: (statement) => opened().signer.sign(statement),
    },
  }
}

/** Like `optionalReader`, but for reads that always require credentials. */
export function contentReader(options: SubmitOptions): Partial<Submitter> {
  if (options.key !== undefined || options.tokenFile !== undefined) return optionalReader(options)
  if (!hasOptions(options) && currentContext() !== undefined) return submitterOf(options)
  throw usage('no reader given', 'Use --key FILE or --token-file FILE.')
}

/** Returns whether the options override the context's submitter, either directly or by selecting a network. */
const hasOptions = ({ key, organization, client, tokenFile, url, up, genesis }: SubmitOptions): boolean =>
  [key, organization, client, tokenFile, url, up, genesis].some((option) => option !== undefined)

/**
 * Creates a signer that uses native code for Ed25519. That is a hundred times faster than signing in JavaScript, which
 * would take a fifth of a command's run time.
 */
const nativeSigner = (keyType: KeyType, secret: Uint8Array): ClientSigner =>
  keyType === 'ed25519'
    ? { keyType, publicKey: toHex(ed25519PublicKey(secret)), sign: createSigner(secret).sign }
    : p256Signer(secret)

/**
 * Opens a member's key file. With `ETALON_SIGNER`, it may be a public key file, recognized by having no `format` field.
 */
export function memberIdentity(path: string): MemberKey {
  const command = process.env.ETALON_SIGNER
  if (command && !readTextFile(path).includes('"format"')) {
    const { organization, keyType, publicKey } = readAnyMemberPart(path)
    return { organization, signer: externalSigner(command, keyType, publicKey) }
  }
  const document = readSecretFile(path)
  const member = readMemberKey(JSON.stringify(document), nativeSigner)
  if (member !== undefined) return member
  const { format } = (document ?? {}) as { readonly format?: unknown }
  const what = format === 'etalon-keys-1' ? "is a replica's key file, not a member's" : 'is not a member key file'
  throw new EtalonError('keys/invalid', `${path} ${what}`, {
    remedy:
      'Create one with `etalon keys member`, and have an admin enroll it. For a key in a device, set ETALON_SIGNER.',
  })
}

/** @throws EtalonError `keys/unreadable`, `keys/too-open`, `keys/invalid` */
export function readToken(path: string): string {
  const token = readSecretText(path).trim()
  if (BEARER_TOKEN.test(token)) return token
  if (token.split(/[\r\n]+/).some((line) => BEARER_TOKEN.test(line.trim()))) {
    throw new EtalonError('keys/invalid', `${path} has several lines, but must hold only the token to send`, {
      remedy: 'Copy one token into a file of its own.',
    })
  }
  throw new EtalonError('keys/invalid', `${path} contains no bearer token`, {
    remedy: 'Create one with `etalon keys token`.',
  })
}
