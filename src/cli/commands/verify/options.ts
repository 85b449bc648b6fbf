import { checking, collect, type OptionsOf } from '../../command.js'

export const declared = checking('verify')
  .argument('<file>', 'receipt, proof, export, signed meter records, calibration certificate, or data folder')
  .option('--proof <file>', 'newer file written by `etalon meter proof`, to learn of later revocations')
  .option(
    '--page <file>',
    'also write a web page that verifies the receipt offline, in any browser, with the newer proof if given',
  )
  .option('--public-key <file>', 'public key of the meter, for signed records (default: the key that the file states)')
  .option('--curve <name>', 'curve of a public key that is only a point')
  .option(
    '--trust <file>',
    'trust anchors for the signer of a certificate, X.509 in PEM or DER, may be repeated',
    collect,
  )
  .option('--crl <file>', 'certificate revocation list in PEM or DER, may be repeated', collect)

export type VerifyOptions = OptionsOf<typeof declared>
