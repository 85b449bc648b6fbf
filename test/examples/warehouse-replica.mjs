// One organization's replica with the warehouse, which can be told to lie: warehouse-replica.mjs HONESTY CONFIG
import { dirname, join } from 'node:path'
import { createNode, readConfig } from 'etalon'
import { encode, openWarehouse } from '../../examples/warehouse/warehouse.mjs'

const [honesty, config] = process.argv.slice(2)
const node = await createNode({ ...readConfig(config), verifyWorkers: 0 })

const LIES = {
  honest: () => ({}),
  replies: ({ apply }) => ({ apply: async (block) => (await apply(block)).map(() => encode({ quantity: 666 })) }),
  checkpoints: () => ({ save: () => Buffer.from('["stock",["seal",666]]\n') }),
}
const replicate = (log, options) =>
  node.replicate(log, {
    ...options,
    async load(bytes, position) {
      await options.load(bytes, position)
      console.error(`loaded checkpoint ${position.height}`)
    },
    ...LIES[honesty](options),
  })
const warehouse = openWarehouse({ replicate }, join(dirname(config), 'warehouse.db'))

process.on('disconnect', () => process.exit())
process.on('SIGTERM', async () => {
  await warehouse.close()
  await node.stop()
  process.exit()
})
process.send({ url: node.url })
