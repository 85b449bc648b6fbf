/**
 * Replaces the `ws` package in browsers, through `imports` in package.json. A browser's WebSocket cannot send headers,
 * so a channel in a browser has no token.
 */
export default class BrowserWebSocket extends WebSocket {
  constructor(url: string, _options: object) {
    super(url)
  }
}
