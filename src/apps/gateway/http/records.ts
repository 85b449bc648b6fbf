import type { FastifyInstance, FastifyReply } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { SERIES_TIME_MS_MAX } from '../../bills/index.ts'
import type { ArchivedRecord, ArchiveStore } from '../archive/archive-store.ts'
import { listRecords } from '../archive/list.ts'
import type { Found, Proofs } from '../proofs.ts'
import { isoTime, type OfPeriod, selectionOf, wholeNumber } from './values.ts'

interface ByCounter {
  Params: { instrument: string; counter: string }
  Querystring: { key?: string; stream?: string }
}

/** Registers the routes that return accepted records and their proofs. */
export function recordRoutes(
  app: FastifyInstance,
  proofs: Proofs,
  archive: ArchiveStore,
  knows: (instrument: string) => Promise<boolean>,
): void {
  const byId = async (id: string): Promise<Found> => (await proofs.byId(id)) ?? notFound(`with the id ${id}`)
  const byCounter = async ({ instrument, counter }: ByCounter['Params'], { key, stream }: ByCounter['Querystring']) => {
    const all = await proofs.byCounter(instrument, wholeNumber('the counter', counter))
    const number = key === undefined ? undefined : wholeNumber('key', key)
    return all
      .filter(({ accepted }) => number === undefined || accepted.key === number)
      .filter(({ accepted }) => stream === undefined || accepted.stream === stream)
  }
  /**
   * Returns `{ known: false }` for an unknown instrument, so that a mistyped id does not look like an instrument
   * without records.
   */
  const unknownFlagOf = async (instrument: string, records: readonly unknown[]): Promise<{ readonly known?: false }> =>
    records.length > 0 || (await knows(instrument)) ? {} : { known: false }
  const sendProof = async (reply: FastifyReply, found: Found): Promise<FastifyReply> => {
    const proof = await proofs.proof(found)
    return reply.type('application/json').send(proof)
  }

  app.get<{ Params: { id: string } }>('/v1/records/:id', async ({ params }) => documentOf(await byId(params.id)))
  app.get<{ Params: { id: string } }>('/v1/records/:id/proof', async ({ params }, reply) =>
    sendProof(reply, await byId(params.id)),
  )
  app.get<OfPeriod>('/v1/instruments/:instrument/records', async ({ params, query }) => {
    const selection = selectionOf({ params, query: { from: '0', to: String(SERIES_TIME_MS_MAX), ...query } })
    const { records, nextMs } = await listRecords(archive, selection)
    return {
      records: records.map(({ archived, isClosed }) => ({
        ...factsOf(archived),
        closed: isClosed,
        record: archived.record,
      })),
      next: nextMs === undefined ? null : isoTime(nextMs),
      ...(await unknownFlagOf(params.instrument, records)),
    }
  })
  app.get<ByCounter>('/v1/instruments/:instrument/records/:counter', async ({ params, query }) => {
    const records = (await byCounter(params, query)).map(documentOf)
    return { records, ...(await unknownFlagOf(params.instrument, records)) }
  })
  app.get<ByCounter>('/v1/instruments/:instrument/records/:counter/proof', async ({ params, query }, reply) => {
    const all = await byCounter(params, query)
    const which = `of ${params.instrument} with the counter ${params.counter}`
    if (all.length > 1) {
      const ids = all.map(({ accepted }) => accepted.id)
      throw new EtalonError('gateway/ambiguous', `there are ${all.length} records ${which}: ${ids.join(', ')}`)
    }
    return sendProof(reply, all[0] ?? notFound(which))
  })
}

function notFound(which: string): never {
  throw new EtalonError('gateway/not-found', `the gateway holds no record ${which}`)
}

function factsOf({ id, instrument, key, stream, counter, timeMs, source, receivedMs }: ArchivedRecord): object {
  // `time` is null if the record has no signed time, or was stored by release 0.2.0 and has not been migrated yet.
  return {
    id,
    instrument,
    key,
    stream,
    counter,
    time: timeMs ? isoTime(timeMs) : null,
    source,
    received: isoTime(receivedMs),
  }
}

function documentOf({ accepted, anchored, inBatch }: Found): object {
  const block = anchored && {
    transaction: anchored.transaction,
    height: anchored.height,
    time: isoTime(anchored.timeMs),
    index: inBatch?.index ?? null,
  }
  return { ...factsOf(accepted), anchored: block ?? null, record: accepted.record }
}
