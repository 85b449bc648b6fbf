import { badPublic, membersOf, publicPart } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { isEncrypted, parseSecret } from '../../../node/keys/index.ts'
import type { SubmitOptions } from '../../command.ts'
import { confirm } from '../../confirm.ts'
import { say } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'

interface RotateOptions extends SubmitOptions {
  readonly public: string
  readonly newKey?: string
  readonly yes?: boolean
}

/**
 * Guards against replacing the only admin's key with one whose private key nobody holds. After that mistake, only a
 * vote could appoint a new admin.
 * @throws EtalonError `org/bad-public` if `--new-key` is a different key, or as `confirm`
 */
export async function checkNewKey(name: string, publicKey: string, options: RotateOptions): Promise<void> {
  if (options.newKey !== undefined) {
    if ((await publicPart(options.newKey)).publicKey === publicKey) return
    throw badPublic(options.public, `it is not the public part of ${options.newKey}`)
  }
  if (await holdsKey(options.public.replace(/(\.json)?$/, '.key.json'), publicKey)) return
  const { organization } = submitterOf(options).identity
  const members = await membersOf(readerOf(options), organization).catch(() => undefined)
  if (members?.some((it) => it.kind === 'admin' && it.retired === null && it.name !== name)) return
  say(
    `warning: ${name} ${members === undefined ? 'may be' : 'is'} the only admin of ${organization}, which is locked out if nobody holds the new private key. Pass --new-key FILE to check it`,
  )
  await confirm({ question: 'Replace the key anyway?', otherwise: 'the key was not replaced' }, options)
}

/**
 * Returns whether an unencrypted key file holds this key. The path is only a guess, so a missing or invalid file is not
 * an error, and an encrypted one causes no passphrase prompt.
 */
async function holdsKey(path: string, publicKey: string): Promise<boolean> {
  try {
    return !isEncrypted(parseSecret(path)) && (await publicPart(path)).publicKey === publicKey
  } catch (error) {
    if (error instanceof EtalonError) return false
    throw error
  }
}
