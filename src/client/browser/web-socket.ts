/**
 * Replaces `ws` in browsers, which have a WebSocket of their own (`imports` in package.json). It cannot send headers,
 * so a channel in a browser has no token.
 */
export default class BrowserWebSocket extends WebSocket {
  constructor(url: string, _options: object) {
    super(url)
  }
}
