import { EVERY_CALL } from '../../contracts/identity/model.ts'
import { type NodeConfig, readStoredConfig, withDefaults } from '../../node/config/index.ts'
import { command, group } from '../command.ts'
import { defaultConfig } from '../network.ts'
import { printResult } from '../output.ts'
import { columns } from '../table.ts'

/** A setting as the replica uses it. */
interface Setting {
  /** The setting's dotted name, such as `api.port`. */
  readonly name: string
  readonly value: unknown
  readonly origin: 'file' | 'default' | 'environment'
}

const show = command('show')
  .description("show a replica's effective configuration, with defaults and absolute paths")
  .option('--config <file>', "the replica's config file (default: the first replica in .etalon/up, if it exists)")
  .option('--origin', 'also show where each value comes from: file, environment or default')
  .addHelpText(
    'after',
    `
Secrets are never shown: of keys and passphrases only the path, of clients only name, rights and rate limit. A value of
null means none, or no limit.`,
  )
  .action((options) => {
    const settings = settingsOf(readStoredConfig(options.config ?? defaultConfig()))
    const rows = settings.map(({ name, value, origin }) => [
      name,
      ...(options.origin === true ? [origin] : []),
      typeof value === 'string' ? value : JSON.stringify(value),
    ])
    printResult(options.json, { settings }, columns(rows))
  })

function settingsOf(config: NodeConfig): readonly Setting[] {
  const { api, clients, ...settings } = withDefaults(config)
  const shown = clients.map(({ tokenHash: _, ...client }) => ({ ...client, allow: client.allow ?? [EVERY_CALL] }))
  const { ETALON_PASSPHRASE_FILE: passphraseFile } = process.env
  return [
    ...settingsIn({ ...settings, clients: shown }, config),
    ...settingsIn(api, config.api, 'api.'),
    ...(passphraseFile === undefined
      ? []
      : [{ name: 'ETALON_PASSPHRASE_FILE', value: passphraseFile, origin: 'environment' } as const]),
  ]
}

/**
 * Lists settings by name, and marks each as coming from the file or from a default.
 * @param given the settings that are present in the config file
 */
const settingsIn = (values: object, given: object, prefix = ''): readonly Setting[] =>
  Object.entries(values)
    .map(([name, value]): Setting => ({ name: `${prefix}${name}`, value, origin: name in given ? 'file' : 'default' }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))

export const config = group('config').addCommand(show)
