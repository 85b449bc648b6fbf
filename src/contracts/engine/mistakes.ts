/** Thrown when a contract violates one of the engine's rules or limits. Every replica throws it at the same point. */
export class ContractMistake extends RangeError {}

/** A fault whose message is the same on every replica, so that it can be the detail of a receipt. */
export class AgreedFault extends Error {}
