import { expect, it, vi } from 'vitest'
import type { NodeConfig } from '../../../src/node/config/config.ts'
import { createTracing } from '../../../src/node/monitoring/tracing.ts'

it('tracing warns if no OpenTelemetry SDK is registered, and fails if the OpenTelemetry API is not installed', async () => {
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() }
  const create = (share: number) =>
    createTracing({ tracing: { share } } as NodeConfig, { id: 0, organization: 'nmi' }, logger)
  expect(await create(1)).toBeTypeOf('function')
  expect(logger.warn.mock.lastCall?.[1]).toMatch(/no OpenTelemetry SDK is registered/)
  vi.doMock('@opentelemetry/api', () => {
    throw new Error('not installed')
  })
  await expect(create(1)).rejects.toMatchObject({ code: 'config/no-opentelemetry' })
  expect(await create(0)).toBeUndefined()
})
