import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { ProvenChangeArgument } from '../change-arguments.js'
import { governance } from '../contract.js'
import { proposeWith } from '../methods/propose.js'
import type { refusals } from '../refusals.js'

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '2.3.0',
  methods: { propose: proposeWith(ProvenChangeArgument) },
} satisfies ContractChanges<keyof typeof refusals>

/** An admission may prove the possession of its key, so that no member can void it. */
export const governance23 = nextVersion(governance, changes)
