import { EtalonError } from '../../base/errors.ts'
import { parseFileJson } from '../../base/file-json.ts'
import type { CoreClient } from '../../client/client.ts'
import { privacyKeys, type RecipientRecord } from '../../contracts/index.ts'
import { readSecretFile, writeSecretFile } from '../../node/keys/index.ts'
import { readTextFile } from '../../platform/whole-file.ts'
import {
  type Disclosure,
  generateRecipientKey,
  type OpenedDocument,
  openEnvelope,
  type Recipient,
} from './confidential.ts'

const FORMAT = 'etalon-recipient-1'

/** Generates a recipient key, writes it to a new file, and returns the public key. */
export function createSecret(path: string): string {
  const { secretKey, publicKey } = generateRecipientKey()
  writeSecretFile(path, { format: FORMAT, secretKey, publicKey })
  return publicKey
}

/** Looks up the recipients' registered keys. @param names each as `organization/member` */
export async function recipientsOf(client: CoreClient, names: readonly string[]): Promise<readonly Recipient[]> {
  const recipients: Recipient[] = []
  for (const name of names) {
    const [organization = '', member = ''] = name.split('/')
    const { value } = await client.state(privacyKeys.recipient(organization, member))
    if (value === undefined) {
      throw new EtalonError('confidential/unknown-recipient', `${name} has not registered a key`)
    }
    recipients.push(value as RecipientRecord)
  }
  return recipients
}

function readSecret(path: string): string {
  const { format, secretKey } = (readSecretFile(path) ?? {}) as Readonly<Record<string, unknown>>
  if (format === FORMAT && typeof secretKey === 'string') return secretKey
  throw new EtalonError('keys/invalid', `${path} is not a recipient key`, {
    remedy: 'Create one with `etalon privacy recipient`.',
  })
}

export function openFile(path: string, network: string, secret: string): OpenedDocument {
  return openEnvelope(network, readTextFile(path), readSecret(secret))
}

export function readDisclosure(file: string): Disclosure {
  try {
    const disclosure = parseFileJson(readTextFile(file)) as Disclosure
    const { format, document, fields } = disclosure
    const whole = fields.every((field) => {
      const texts = [field.name, field.value, field.salt].every((it) => typeof it === 'string')
      return texts && typeof field.index === 'number' && field.path.every((it) => typeof it === 'string')
    })
    if (format === 'etalon-disclosure-1' && typeof document === 'string' && whole) return disclosure
  } catch (error) {
    if (error instanceof EtalonError) throw error
  }
  throw new EtalonError('confidential/not-a-disclosure', `${file} is not a disclosure`)
}
