import { codeText, uploadMethod, uploadRefusals } from '../../code/store.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { object } from '../../engine/type.ts'
import { measuring } from '../contract.ts'
import { identifyWith, queries } from '../queries.ts'
import { isCode, softwareVersions } from '../records.ts'
import type { refusals } from '../refusals.ts'
import { measure, measureCode, measureSigned, register } from '../results/measure.ts'
import { approve, canRun, proposeCode } from './software.ts'

const added = {
  ...uploadRefusals('measuring'),
  'measuring/unknown-code': {
    title: 'The ledger has no algorithm or test vector with this hash',
    remedy: "Have the manufacturer upload it again. The ledger keeps only an organization's newest unapproved files.",
  },
  'measuring/too-much-code': {
    title: 'The manufacturer has reached its limit on approved code',
    remedy: 'Propose an already approved file with different parameters.',
  },
  'measuring/other-method': {
    title: "The method cannot run this version's kind of algorithm",
    remedy: 'Call the method named in the detail. `etalon measure run` picks it automatically.',
  },
  'measuring/unknown-instrument': {
    title: 'The pki contract has no instrument with this id',
    remedy: 'Register it first with `etalon meter propose`.',
  },
  'measuring/foreign-instrument': {
    title: "Only an instrument's manufacturer or operator can assign it to a system",
    remedy: 'Have one of these organizations register the system.',
  },
  'measuring/unsigned': {
    title: 'The system accepts only raw data signed by its instrument',
    remedy: 'Pass the counter and the signature to `measureSigned` or `measureCode`, or to `etalon measure run`.',
  },
  'measuring/no-instrument': {
    title: 'The system has no instrument, so no signature can be verified',
    remedy: 'Submit the raw data without a signature, or register a system with the instrument.',
  },
  'measuring/key-not-valid': {
    title: 'The instrument has no active measuring key at the block time',
    remedy: 'Check its keys with `etalon meter show`.',
  },
  'measuring/bad-signature': {
    title: 'The signature does not match the network, instrument, system, counter and raw data',
    remedy: 'Submit the raw data and counter exactly as signed. `rawDataStatement` returns the signed text.',
  },
  'measuring/counter-used': {
    title: 'The instrument already has a result with this counter or a higher one',
    remedy: "Submit an instrument's raw data only once, in counter order.",
  },
}

/**
 * The `reevaluate` query. It refuses custom algorithms, because their code is untrusted and anyone can send a query.
 */
const reevaluate: typeof queries.reevaluate = {
  ...queries.reevaluate,
  handler(ctx, args: { readonly software: string; readonly version: string }) {
    const record = softwareVersions.get(ctx.state, [args.software, args.version])
    if (record !== undefined && isCode(record))
      return ctx.refuse('measuring/other-code', `${args.version} is code, which only etalon measure reevaluate runs`)
    return queries.reevaluate.handler(ctx, args as never)
  },
}

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.1.0',
  reads: ['identity', 'pki'],
  refusals: added,
  events: {
    'measuring/measured':
      'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, and log counter.',
  },
  methods: {
    upload: uploadMethod('measuring', 'algorithm', { roles: ['manufacturer'] }),
    proposeCode,
    approve,
    register,
    measure,
    measureSigned,
    measureCode,
  },
  queries: {
    identify: identifyWith(canRun),
    reevaluate,
    code: defineQuery({
      summary: 'The text of an uploaded algorithm. Compare its SHA-256 with the hash.',
      args: object({ code: Hash }),
      refusals: ['measuring/unknown-code'],
      handler: (ctx, { code }) => codeText(ctx.state, code) ?? ctx.refuse('measuring/unknown-code', `no file ${code}`),
    }),
  },
} satisfies ContractChanges<keyof typeof refusals | keyof typeof added>

/** Version 1.1.0: manufacturers can store their own algorithms on the ledger, and instruments can sign raw data. */
export const measuring11 = nextVersion(measuring, changes)
