import { readMemberPart } from '../../../apps/operations/index.ts'
import type { Member } from '../../../protocol/types/index.ts'
import { type SubmitOptions, submitting } from '../../command.ts'
import { YES } from '../../confirm.ts'
import { usage } from '../../output.ts'
import { submitCall } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'
import { checkNewKey } from './new-key-check.ts'

/** Commands that manage the members of the signer's organization. */

const KINDS: readonly Member['kind'][] = ['admin', 'operator', 'client']

export const enroll = submitting('enroll')
  .description('enroll a member of your organization; signed by an admin')
  .argument('<name>', 'member name; it can never be reused')
  .requiredOption('--public <file>', 'public part of the key, written by `etalon keys member --public`')
  .requiredOption('--kind <kind>', 'admin, operator or client')
  .action(async (name, options) => {
    const kind = KINDS.find((known) => known === options.kind)
    if (kind === undefined) throw usage(`invalid --kind "${options.kind}"`, `The kinds are: ${KINDS.join(', ')}.`)
    await submitCall('identity', 'enroll', { name, ...newKey(name, options), kind }, options)
  })

export const rotate = submitting('rotate')
  .description("replace a member's key; signed by an admin, or by the member's old key")
  .argument('<name>', 'member name')
  .requiredOption('--public <file>', 'public part of the new key, written by `etalon keys member --public`')
  .option('--new-key <file>', 'the new key file, to check that you hold the private key')
  .option(...YES)
  .action(async (name, options) => {
    const key = newKey(name, options)
    await checkNewKey(name, key.publicKey, options)
    await submitCall('identity', 'rotate', { name, ...key }, options)
  })

const newKey = (name: string, options: SubmitOptions & { readonly public: string }) =>
  readMemberPart(options.public, submitterOf(options).identity.organization, name)

export const retire = submitting('retire')
  .description('retire a member of your organization permanently; signed by an admin')
  .argument('<name>', 'member name')
  .action((name, options) => submitCall('identity', 'retire', { name }, options))
