// An application's `index.ts` and `browser.ts` only re-export. Without this plugin, a bundler would run every module
// behind them for its possible side effects, so each command would load whole applications.

const DOOR = /[\\/]src[\\/](?:apps[\\/][^\\/]+|client)[\\/](?:index|browser)\.[jt]s$/

/** @type {import('rolldown').Plugin} */
export const pureDoors = {
  name: 'pure-doors',
  transform: { filter: { id: DOOR }, handler: () => ({ moduleSideEffects: false }) },
}
