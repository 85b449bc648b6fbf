import { readMemberPart, runsVersion } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { callsOf, EVERY_CALL, memberRightsText } from '../../../contracts/identity/model.ts'
import type { Member } from '../../../protocol/types/index.ts'
import { type SubmitOptions, submitting } from '../../command.ts'
import { YES } from '../../confirm.ts'
import { ALLOW, readAllow } from '../../options/allow.ts'
import { say, usage } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'
import { checkNewKey } from './new-key-check.ts'

/** Commands that manage the members of the signer's organization. */

const KINDS: readonly Member['kind'][] = ['admin', 'operator', 'client']

export const enroll = submitting('enroll')
  .description('enroll a member of your organization, or change its limits; signed by an admin')
  .argument('<name>', 'member name; it can never be reused')
  .option('--public <file>', "a new member's public key, written by `etalon keys member --public`")
  .option('--kind <kind>', "a new member's kind: admin, operator or client")
  .option(...ALLOW)
  .addHelpText(
    'after',
    `
A new member needs --public and --kind, and has no limits unless you add --allow. With only --allow, the command
replaces the limits of an existing member. Every member can read everything.`,
  )
  .action(async (name, options) => {
    const allow = readAllow(options.allow)
    const { public: file, kind } = options
    if (file !== undefined && kind !== undefined) return await add(name, kind, allow, { ...options, public: file })
    if (file === undefined && kind === undefined && allow !== undefined) return await limit(name, allow, options)
    throw usage(
      `${file === undefined ? '--public' : '--kind'} is missing`,
      "A new member needs --public and --kind. To change an existing member's limits, pass only --allow.",
    )
  })

async function add(
  name: string,
  kindName: string,
  allow: readonly string[] | undefined,
  options: SubmitOptions & { readonly public: string },
): Promise<void> {
  const kind = KINDS.find((known) => known === kindName)
  if (kind === undefined) throw usage(`invalid --kind "${kindName}"`, `The kinds are: ${KINDS.join(', ')}.`)
  const calls = callsOf(allow)
  if (kind === 'admin' && calls !== undefined) throw usage('an admin cannot be limited', 'Use --kind operator.')
  const key = newKey(name, options)
  if (calls !== undefined) await demandLimits(options, 'Nobody was enrolled.')
  await submitCall('identity', 'enroll', { name, ...key, kind, ...(calls && { allow: calls }) }, options)
  const hint = kind !== 'admin' && allow === undefined ? `; limit them with \`etalon org enroll ${name} --allow\`` : ''
  say(`rights of ${name}: ${memberRightsText(kind, calls)}${hint}`)
}

async function limit(name: string, allow: readonly string[], options: SubmitOptions): Promise<void> {
  const calls = callsOf(allow)
  await demandLimits(options, 'Nothing was changed.')
  await submitCall('identity', 'limit', { name, allow: calls ?? [EVERY_CALL] }, options)
  say(`rights of ${name}: ${memberRightsText('operator', calls)}`)
}

/** Checks the version first, because an older one would only report invalid arguments or an unknown method. */
async function demandLimits(options: SubmitOptions, outcome: string): Promise<void> {
  if (await runsVersion(readerOf(options, submitterOf(options)), 'identity', '2.1.0')) return
  throw EtalonError.reported(
    'runtime/invalid-arguments',
    '--allow needs identity 2.1.0, but the network runs an older version',
    `Have the network's organizations switch, as docs/how-to/upgrade.md describes. Until then, only tokens can be limited. ${outcome}`,
  )
}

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
