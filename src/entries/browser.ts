/**
 * The whole client, for web pages that load it as one file without a bundler.
 * @module
 */

export * from './client.ts'
