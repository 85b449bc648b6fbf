import type { FastifyReply, FastifyRequest } from 'fastify'

/** Weak, because the certificate may contain other signatures at another replica. */
const tagOf = (id: string): string => `W/"${id}"`

/**
 * Marks an answer that never changes, such as a final block. Clients can keep it, but ask each time whether it is the
 * same: another network may have taken the place of an earlier one at this address.
 * @param id what identifies the content
 */
export function markUnchanging(reply: FastifyReply, id: string): void {
  reply.header('etag', tagOf(id)).header('cache-control', 'no-cache')
}

/** Returns whether the client has kept the answer with this id. */
export function clientHas(request: FastifyRequest, id: string): boolean {
  const tags = request.headers['if-none-match']?.split(',') ?? []
  return tags.some((tag) => tag.trim() === tagOf(id))
}
