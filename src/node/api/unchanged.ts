import type { FastifyReply, FastifyRequest } from 'fastify'

/** Returns a weak ETag, because another replica may serve the same content with different certificate signatures. */
const tagOf = (id: string): string => `W/"${id}"`

/**
 * Sets the cache headers for immutable content, such as a final block. Clients may cache it but must revalidate,
 * because a different network could later run at the same address.
 * @param id identifies the content
 */
export function markUnchanging(reply: FastifyReply, id: string): void {
  reply.header('etag', tagOf(id)).header('cache-control', 'no-cache')
}

/** Returns whether the request's `If-None-Match` header matches this id. */
export function clientHas(request: FastifyRequest, id: string): boolean {
  const tags = request.headers['if-none-match']?.split(',') ?? []
  return tags.some((tag) => tag.trim() === tagOf(id))
}
