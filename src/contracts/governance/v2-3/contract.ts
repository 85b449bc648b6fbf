import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { ProvenChangeArgument } from '../arguments.ts'
import { governance } from '../contract.ts'
import { proposeWith } from '../proposals/propose.ts'
import type { refusals } from '../refusals.ts'

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '2.3.0',
  methods: { propose: proposeWith(ProvenChangeArgument) },
} satisfies ContractChanges<keyof typeof refusals>

/**
 * Lets an admission prove possession of its admin key, so that no member can void the proposal by enrolling that key
 * first.
 */
export const governance23 = nextVersion(governance, changes)
