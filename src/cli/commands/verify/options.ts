import { Option } from '@commander-js/extra-typings'
import { checking, collect, type OptionsOf } from '../../command.ts'
import { PART } from '../../files/wrapped-file.ts'

export const declared = checking('verify')
  .argument(
    '<file>',
    'receipt, proof, export, series, signed meter records, smart meter gateway export, calibration certificate, or data folder',
  )
  .argument(
    '[series...]',
    'more files for the same bill: series, whose energy is summed, or exports of the same smart meter gateway',
  )
  .option(...PART)
  .option(
    '--proof <file>',
    "file from `etalon meter proof`, to check for later revocations or to attest a smart meter gateway's key",
  )
  .option(
    '--page <file>',
    'also write a web page that verifies the receipt (and any newer proof) offline in a browser; for a series, a smart meter or fuel evidence, the page shows the verdict',
  )
  .addOption(
    new Option('--language <code>', 'language of the page for a bill (default: en)').choices(['en', 'de', 'pt']),
  )
  .option(
    '--billed <amount>',
    "energy on the bill, such as '30 kWh', to compare with the signed readings or transactions",
  )
  .option('--from <time>', 'start of the billed period, or its first day with --zone (default: from the series)')
  .option('--to <time>', 'end of the billed period; a date includes the whole day (default: from the series)')
  .option(
    '--zone <zone>',
    "time zone such as Europe/Berlin, for dates, displayed times and meters that sign no zone; required with dates (default for display: this machine's)",
  )
  .option('--register <obis>', 'billed register, such as 1.8.1 (default: the only one, or 1.8.0)')
  .option('--serial <number>', 'serial number of the meter on the bill; only its charges count')
  .option('--outlet <id>', 'outlet on the bill, such as DE*ABC*E100*1; only its charges count')
  .option('--user <id>', 'card or contract on the bill; only its charges count')
  .option('--session [time]', 'the bill covers one charging session: the only one, or the one at this time')
  .option('--strict', 'fail unless every charge detail record matches (the default)')
  .option('--no-strict', 'accept undecided charge detail records')
  .option(
    '--public-key <file>',
    "the meter's public key from its label or its operator, or a list of keys; may be repeated",
    collect,
  )
  .option('--trust-file-key', 'accept a key or certificate that comes only from the file, although anyone can make one')
  .option('--curve <name>', 'curve, if the public key is a raw point')
  .option(
    '--trust <file>',
    'trusted root certificates for the signer of a certificate, X.509 in PEM or DER; may be repeated',
    collect,
  )
  .option('--crl <file>', 'certificate revocation list in PEM or DER; may be repeated', collect)
  .option('--timestamps <dir>', "folder from `etalon timestamp attach`, to prove the file's age")
  .option(
    '--tsa-trust <file>',
    'trusted root certificates for time-stamp authorities, PEM or DER; may be repeated',
    collect,
  )
  .option(
    '--distrust-after <time>',
    'reject the file unless it was stamped by this time, after which keys may be compromised',
  )

export type VerifyOptions = OptionsOf<typeof declared>
