import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it, onTestFinished } from 'vitest'
import { eventually } from '../support/eventually.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

async function runOnce(files: RealNode): Promise<WeakRef<object>> {
  const node = await files.start()
  expect(await (await fetch(`${node.url}/metrics`)).text()).toMatch(/^etalon_process_resident_memory_bytes \d+/m)
  await files.stop()
  return new WeakRef(node.replica)
}

it('a stopped replica can be garbage-collected', async () => {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  const replicas = [await runOnce(files), await runOnce(files)]
  await eventually(() => {
    collectGarbage()
    return replicas.every((replica) => replica.deref() === undefined)
  }, 'the collection of both replicas')
})
