import { once } from 'node:events'
import { createServer } from 'node:http'
import { afterAll, expect, it } from 'vitest'
import { Line } from '../../bench/distance/line.ts'

const server = createServer((_, response) => response.end('x'.repeat(10_000)))
await once(server.listen(0, '127.0.0.1'), 'listening')
afterAll(() => server.close())

it('the line counts each round of requests as one round trip, and every request and byte', async () => {
  const line = new Line(10)
  const url = await line.to(`http://127.0.0.1:${server.address().port}`)
  const get = async () => (await fetch(url)).text()
  const traffic = line.count()
  for (let round = 0; round < 3; round++) await get()
  expect(traffic).toMatchObject({ trips: 3, requests: 3 })
  expect(Math.floor(traffic.receivedBytes / 10_000)).toBe(3)

  // The server answers only once it has all four, so a slow machine cannot turn them into several rounds.
  const held = []
  server.removeAllListeners('request').on('request', (_, response) => {
    if (held.push(response) === 4) for (const it of held) it.end()
  })
  await Promise.all([get(), get(), get(), get()])
  expect(traffic).toMatchObject({ trips: 4, requests: 7 })
})
