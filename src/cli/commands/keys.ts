import { randomBytes } from 'node:crypto'
import { publicPart } from '../../apps/operations/index.ts'
import { toHex, utf8 } from '../../base/bytes.ts'
import { callsOf, rightsText } from '../../contracts/identity/model.ts'
import { type MemberKey, readMemberKey } from '../../entries/client.ts'
import { generateMemberKey, tokenHash } from '../../node/config/index.ts'
import {
  generateReplicaKeys,
  publicPartOfReplica,
  readReplicaKeys,
  writeReplicaKeys,
  writeSecretFile,
  writeSecretText,
} from '../../node/keys/index.ts'
import { refuseExisting, writeNewJson } from '../../platform/new-file.ts'
import { takeoverStatement } from '../../protocol/codec/key-statement.ts'
import { command, group, reading } from '../command.ts'
import { ALLOW, readAllow } from '../options/allow.ts'
import { checkName } from '../options/names.ts'
import { printResult, say } from '../output.ts'
import { votingKey, votingKeyText } from '../submit/voting-key.ts'
import { card } from '../table.ts'
import { addKey } from './keys-add.ts'
import { encrypt } from './keys-encrypt.ts'

export const replicaKey = command('replica')
  .description("create a replica's private keys, and show the public part")
  .requiredOption('--out <file>', 'key file to write')
  .option('--organization <id>', 'organization that runs the replica, for the public part')
  .option('--public <file>', 'also write the public part to a file')
  .action(async (options) => {
    const { out, organization } = options
    if (organization !== undefined) checkName('--organization', organization)
    refuseExisting(options.public)
    const keys = generateReplicaKeys()
    writeReplicaKeys(out, keys)
    const part = { ...(organization === undefined ? {} : { organization }), ...(await publicPartOfReplica(keys)) }
    if (options.public !== undefined) writeNewJson(options.public, part)
    printResult(options.json, { file: out, ...part }, card(`secret replica keys: ${out}`, Object.entries(part)))
    say('keep the file secret and make a backup: anyone who has it can vote as this replica')
    say(UNENCRYPTED)
  })

export const memberKey = command('member')
  .description('create a member key for signing transactions')
  .requiredOption('--organization <id>', 'organization id')
  .requiredOption('--name <name>', 'member name')
  .requiredOption('--out <file>', 'key file to write')
  .option('--public <file>', 'also write the public part to a file')
  .action((options) => {
    checkName('--organization', options.organization)
    checkName('--name', options.name)
    refuseExisting(options.public)
    const key = generateMemberKey(options.organization, options.name)
    writeSecretFile(options.out, key)
    const { organization, name, keyType, publicKey } = key
    const part = { organization, name, keyType, publicKey }
    if (options.public !== undefined) writeNewJson(options.public, part)
    printResult(
      options.json,
      { file: options.out, ...part },
      card(`secret member key: ${options.out}`, Object.entries(part)),
    )
    say(UNENCRYPTED)
    const file = options.public ?? 'PUBLIC-FILE'
    say(
      `an admin of ${organization} can enroll the member with: etalon org enroll ${name} --public ${file} --kind operator --key ADMIN-KEY`,
    )
    say('to give it only the rights that it needs, add --allow with reader, gateway, inspector or a list of calls')
    if (options.public === undefined) say('to write the public part to a file, use `etalon keys show --public`')
  })

const adminKey = command('admin')
  .description('create a replacement admin key, for an organization whose admin keys were lost or stolen')
  .requiredOption('--organization <id>', 'organization id')
  .option('--name <name>', 'name of the admin', 'admin')
  .requiredOption('--out <file>', 'key file to write')
  .requiredOption('--public <file>', 'file to send to the others, with the public key and proof of possession')
  .action(async (options) => {
    checkName('--organization', options.organization)
    checkName('--name', options.name)
    refuseExisting(options.public)
    const key = generateMemberKey(options.organization, options.name)
    writeSecretFile(options.out, key)
    const { organization, name, keyType, publicKey } = key
    const { signer } = readMemberKey(JSON.stringify(key)) as MemberKey
    const possession = toHex(await signer.sign(utf8(takeoverStatement(organization, key))))
    const part = { organization, name, keyType, publicKey }
    writeNewJson(options.public, { ...part, possession })
    const text = card(`new secret admin key: ${options.out}`, Object.entries(part))
    printResult(options.json, { file: options.out, ...part, possession }, text)
    say(UNENCRYPTED)
    say(
      `another organization can propose it with: etalon org propose replace-admin ${organization} ${options.public} --key ADMIN-KEY`,
    )
  })

export const showKey = reading('show')
  .description('show the public part of a key file')
  .argument('<file>', 'key file of a replica or a member')
  .option('--public <file>', 'also write the public part to a file')
  .action(async (path, options) => {
    refuseExisting(options.public)
    const part = await publicPart(path)
    const { kind, ...shared } = part
    if (options.public !== undefined) writeNewJson(options.public, shared)
    if (kind !== 'replica') {
      printResult(options.json, { file: path, ...part }, card(path, Object.entries(part)))
      return
    }
    const votes = await votingKey(readReplicaKeys(path), options)
    const result = { file: path, ...part, votes: typeof votes === 'string' ? null : votes }
    // Label `consensusKey` as the newest key, because it is often a spare for the next rotation and not the voting key.
    const rows = Object.entries(part).map(
      ([name, value]) => [name === 'consensusKey' ? 'newest key' : name, value] as const,
    )
    printResult(options.json, result, card(path, [...rows, ['votes', votingKeyText(votes)]]))
  })

export const token = command('token')
  .description("create a client's bearer token, and its entry for the replica's config")
  .option('--name <name>', 'name of the client', 'client')
  .option('--out <file>', 'write the token to a file instead of showing it')
  .option(...ALLOW)
  .action((options) => {
    checkName('--name', options.name)
    const { name, out } = options
    const allow = readAllow(options.allow)
    const secret = toHex(randomBytes(24))
    if (out !== undefined) writeSecretText(out, `${secret}\n`)
    const client = { name, tokenHash: tokenHash(secret), ...(allow && { allow }) }
    const shown: readonly (readonly [string, string])[] = [
      out === undefined ? ['token', secret] : ['file', out],
      ['config', JSON.stringify(client)],
    ]
    const result = out === undefined ? { ...client, token: secret } : { ...client, file: out }
    printResult(options.json, result, card(`bearer token for client ${name}`, shown))
    const hint = allow === undefined ? ' that needs no signature; limit them with --allow' : ''
    say(`rights at the replica: ${rightsText(callsOf(allow))}${hint}`)
    say("add the config entry to the replica's `clients`, send the replica SIGHUP, and give the token to the client")
  })

const UNENCRYPTED = 'the file is not encrypted; use `etalon keys encrypt FILE`'

export const keys = group('keys')
  .addCommand(replicaKey)
  .addCommand(addKey)
  .addCommand(memberKey)
  .addCommand(adminKey)
  .addCommand(showKey)
  .addCommand(encrypt)
  .addCommand(token)
