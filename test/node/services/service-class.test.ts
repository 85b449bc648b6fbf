import { expect, it, onTestFinished } from 'vitest'
import { OutcomeUnknownError } from '../../../src/entries/client.ts'
import { replicate } from '../../../src/node/services/replicate.ts'
import { PATIENT } from '../../support/in-process.ts'
import { orders, ServiceNetwork } from '../../support/replicated.ts'

it("`replicate` takes an instance of the program's class, whatever other fields it has", async () => {
  const network = await new ServiceNetwork(1, PATIENT).embed(0)
  onTestFinished(() => network.close())
  class Store {
    client = { isDatabase: true }
    key = 'orders'
    timeoutMs = '5s'
    halts = []
    #last

    get after() {
      return this.#last
    }

    apply({ height, hash, commands }) {
      this.#last = { height, hash }
      if (commands[0].bytes.length === 0) throw new Error('empty')
      return commands.map(({ member }) => member)
    }

    onHalt({ code }) {
      this.halts.push(code)
    }
  }
  const store = new Store()
  const first = replicate(network.modules[0], orders, store)
  await expect(first.submit(new Uint8Array())).rejects.toThrow(OutcomeUnknownError)
  const second = replicate(network.modules[0], orders, Object.assign(store, { client: 'billing' }))
  expect([await second.submit(Uint8Array.of(1)), store.halts]).toEqual(['billing', ['replica/halted']])
})
