// Runs a replica inside a program, which reacts to every final block without HTTP.
//
//   node examples/embedded-node.mjs .etalon/embedded
//
// The other examples use this network if ETALON_NETWORK names its folder.
import { createLogger, createNode, LocalCluster, readConfig } from 'etalon'

const [folder = '.etalon/embedded'] = process.argv.slice(2)

// Creates keys, a genesis file and configs at the first start. For a network of several organizations, see
// docs/how-to/found-a-network.md: each one creates its own keys, and its replica joins with its own config.
await LocalCluster.prepare({ folder, replicas: 1, organizations: 4 })

const node = await createNode(readConfig(`${folder}/nmi/config.json`), {
  logger: createLogger('error'),
  onHalt: (error) => {
    console.error('the replica halted:', error)
    process.exitCode = 1
  },
})
console.log(`replica at ${node.url}, final height ${node.replica.status().finalized}`)

// Without an orderly stop, the replica counts as crashed and abstains for a while after its next start.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => node.stop())

for await (const { height, calls } of node.blocks()) console.log(`final height ${height}: ${calls.length} transactions`)
