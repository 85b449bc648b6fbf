import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { ProvenChangeArgument } from '../change-arguments.js'
import { governance } from '../contract.js'
import { proposeWith } from '../methods/propose.js'
import type { refusals } from '../refusals.js'

/** @internal The call types are generated from this export. */
export const changes = {
  version: '2.3.0',
  methods: { propose: proposeWith(ProvenChangeArgument) },
} satisfies ContractChanges<keyof typeof refusals>

/**
 * Lets an admission prove possession of its admin key, so that no member can void the proposal by enrolling that key
 * first.
 */
export const governance23 = nextVersion(governance, changes)
