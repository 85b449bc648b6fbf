import { readAnyMemberPart } from '../../apps/operations/founding/member-part.js'
import { toHex } from '../../base/bytes.js'
import { ed25519PublicKey } from '../../base/crypto/native-keys.js'
import { EtalonError } from '../../base/errors.js'
import { type ClientSigner, type Identity, type MemberKey, p256Signer, readMemberKey } from '../../client/index.js'
import { readTextFile } from '../../node/files/whole-file.js'
import { readSecretFile, readSecretText } from '../../node/keys/keystore.js'
import { createSigner } from '../../node/keys/signer.js'
import type { KeyType } from '../../protocol/types/index.js'
import type { SubmitOptions } from '../command.js'
import { currentContext } from '../connect/contexts.js'
import { usage } from '../output.js'
import { externalSigner } from './external-signer.js'

/** Identity that submits: a member with a key, or a client with a bearer token for the replica of its organization. */
export interface Submitter {
  readonly identity: Identity
  readonly token?: string
}

const CHOICE = 'Use --key FILE, or --organization ORG --client NAME --token-file FILE.'

/**
 * Returns the submitter that the options name, or that of the context in use.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function submitterOf(options: SubmitOptions): Submitter {
  const { key, organization, client, tokenFile } = hasOptions(options) ? options : (currentContext() ?? options)
  if (key !== undefined) {
    if ([organization, client, tokenFile].some((option) => option !== undefined)) {
      throw usage('--key cannot be used with --organization, --client or --token-file', CHOICE)
    }
    return { identity: memberIdentity(key) }
  }
  if (organization === undefined || client === undefined || tokenFile === undefined) {
    throw usage('no submitter given', CHOICE)
  }
  return { identity: { organization, client }, token: readToken(tokenFile) }
}

/**
 * Returns who reads, by the options or the context in use; nobody by default. A client without a key needs no name to
 * read.
 * @throws EtalonError `cli/usage`, `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function optionalReader(options: SubmitOptions): Partial<Submitter> {
  const { key, tokenFile } = options
  if (key !== undefined && tokenFile !== undefined)
    throw usage('--key cannot be used with --token-file', 'Use one of them.')
  if (tokenFile !== undefined) return { token: readToken(tokenFile) }
  if (key !== undefined) return { identity: memberIdentity(key) }
  return hasOptions(options) ? {} : contextReader()
}

/** Most replicas let everyone read. So the secrets of a context must not make a read fail, or ask for a passphrase. */
function contextReader(): Partial<Submitter> {
  try {
    const { key, tokenFile } = currentContext() ?? {}
    if (key !== undefined) return { identity: lazyMember(key) }
    return tokenFile === undefined ? {} : { token: readToken(tokenFile) }
  } catch (error) {
    if (error instanceof EtalonError) return {}
    throw error
  }
}

/** Opens the key file at the first use of the key. */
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

/** Like `optionalReader`, for reads that always need a reader. */
export function contentReader(options: SubmitOptions): Partial<Submitter> {
  if (options.key !== undefined || options.tokenFile !== undefined) return optionalReader(options)
  if (!hasOptions(options) && currentContext() !== undefined) return submitterOf(options)
  throw usage('no reader given', 'Use --key FILE or --token-file FILE.')
}

/** An option that selects another network excludes the submitter of the context too. */
const hasOptions = ({ key, organization, client, tokenFile, url, up, genesis }: SubmitOptions): boolean =>
  [key, organization, client, tokenFile, url, up, genesis].some((option) => option !== undefined)

/** OpenSSL signs a hundred times faster than JavaScript, which would take a fifth of the time of a command. */
const nativeSigner = (keyType: KeyType, secret: Uint8Array): ClientSigner =>
  keyType === 'ed25519'
    ? { keyType, publicKey: toHex(ed25519PublicKey(secret)), sign: createSigner(secret).sign }
    : p256Signer(secret)

/** Opens a key file. With `ETALON_SIGNER`, it may be the public part of a key, which unlike the others names no format. */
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
  if (/^[A-Za-z0-9._~+/-]+=*$/.test(token)) return token
  throw new EtalonError('keys/invalid', `${path} contains no bearer token`, {
    remedy: 'Create one with `etalon keys token`.',
  })
}
