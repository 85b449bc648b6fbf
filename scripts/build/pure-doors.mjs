// An application's `index.ts` and `browser.ts`, the node's indexes, and a contract's `model.ts` only re-export. Without
// this plugin, a bundler would run every module behind them for its possible side effects, so each command would load
// whole applications.

const DOOR =
  /[\\/]src[\\/](?:(?:apps[\\/][^\\/]+|client|node(?:[\\/][^\\/]+)?)[\\/](?:index|browser)|contracts[\\/][^\\/]+[\\/]model)\.[jt]s$/

/** @type {import('rolldown').Plugin} */
export const pureDoors = {
  name: 'pure-doors',
  transform: { filter: { id: DOOR }, handler: () => ({ moduleSideEffects: false }) },
}
