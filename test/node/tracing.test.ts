import { trace } from '@opentelemetry/api'
import {
  BasicTracerProvider,
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-base'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Logger } from '../../src/protocol/ports.ts'
import { silent, until } from '../support/in-process.ts'
import { LONG_VALIDITY, RealNetwork } from '../support/real-network.ts'

const REPLICAS = [0, 1, 2, 3]
const PHASES = ['order', 'execute', 'accept', 'write']
const exporter = new InMemorySpanExporter()
const warnings: string[] = []
const logger: Logger = { ...silent, warn: (_, message) => warnings.push(message) }
let network: RealNetwork
let isFailing = false

class FailingProcessor extends SimpleSpanProcessor {
  override onEnd(span: ReadableSpan): void {
    if (isFailing) throw new Error('planted')
    super.onEnd(span)
  }
}

beforeAll(async () => {
  trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new FailingProcessor(exporter)] }))
  network = await RealNetwork.found(REPLICAS.length, { ...LONG_VALIDITY, config: { tracing: { share: 0.5 } } })
  await Promise.all(REPLICAS.map((id) => network.node(id).start({ logger })))
})

afterAll(async () => {
  await network.close()
  trace.disable()
})

const spansOf = (id: string) =>
  exporter.getFinishedSpans().filter(({ attributes }) => attributes['etalon.transaction'] === id)
const replicaOf = ({ attributes }: ReadableSpan) => attributes['etalon.replica']

it("tracing records all replicas' work on a transaction in one trace, at the configured sampling rate", async () => {
  const ids: string[] = []
  network.node(0).parts.replica.onFinal(({ transactions }) => ids.push(...transactions))
  const ofShare = (traced: boolean) => ids.filter((id) => Number.parseInt(id.slice(-8), 16) < 2 ** 31 === traced)
  while (ofShare(true).length === 0 || ofShare(false).length === 0)
    await network.node(0).appendDirectly(`entry ${ids.length}`)

  const [traced = expect.fail()] = ofShare(true)
  const roots = () => spansOf(traced).filter(({ name }) => name === 'transaction')
  await until(() => roots().length === REPLICAS.length, 'every replica wrote its span')
  expect(roots().map(replicaOf).sort()).toEqual(REPLICAS)
  for (const span of spansOf(traced)) expect(span.spanContext().traceId).toBe(traced.slice(0, 32))
  for (const { parentSpanContext } of roots()) expect(parentSpanContext?.spanId).toBe(traced.slice(32, 48))
  // A replica that fell behind takes the block from a peer, so it has fewer phases.
  const phases = roots().map((root) =>
    spansOf(traced)
      .filter(({ parentSpanContext }) => parentSpanContext?.spanId === root.spanContext().spanId)
      .map(({ name }) => name),
  )
  expect(phases).toContainEqual(PHASES)
  for (const id of ofShare(false)) expect(spansOf(id)).toEqual([])
})

it('a span processor that throws does not stop the replica', async () => {
  isFailing = true
  while (!warnings.includes('a trace could not be written'))
    await network.node(0).appendDirectly('while the exporter fails')
  isFailing = false
  await network.node(0).appendDirectly('afterwards')
  expect(REPLICAS.map((id) => network.node(id).parts.replica.status().health)).toEqual(REPLICAS.map(() => 'running'))
})
