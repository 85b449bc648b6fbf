import { maxHeaderSize, STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import type { ErrorCode } from '../../base/error-catalogue.ts'
import { problem } from './problems.ts'

/**
 * Maps Node's error codes to API errors, for requests that never reach a route. A code that is not listed is reported
 * as invalid HTTP.
 */
const CODES: Readonly<Record<string, readonly [code: ErrorCode, detail: string]>> = {
  ERR_HTTP_REQUEST_TIMEOUT: ['api/request-timeout', 'the request did not arrive in time'],
  HPE_HEADER_OVERFLOW: [
    'api/too-large',
    `the URL and the headers have more than ${maxHeaderSize} bytes, which is the limit`,
  ],
}

/** Answers a request that is too slow or malformed, and closes its connection. */
export function answerClientError(error: { readonly code?: string }, socket: Socket): void {
  if (!socket.writable || error.code === 'ECONNRESET') {
    socket.destroy()
    return
  }
  const [code, detail] = CODES[error.code ?? ''] ?? ['api/invalid-request', 'the request is not valid HTTP']
  const document = problem(code, detail)
  const body = JSON.stringify(document)
  const head = [
    `HTTP/1.1 ${document.status} ${STATUS_CODES[document.status]}`,
    'content-type: application/problem+json',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
  ]
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy())
}
