import { describe, expect, it } from 'vitest'
import { Topics } from '../../src/gateway/inputs/topics.js'
import { inProcess } from '../cli/support.js'

describe('etalon gateway', () => {
  it.each([
    ['--host 0.0.0.0', 'needs --operator-token-file'],
    ['--sender-token-file token', 'needs --operator-token-file'],
    ['--tls-key key.pem', 'needs --tls-certificate'],
    ['--folder data/', 'folder of the store'],
    ['--mqtt mqtt://127.0.0.1', 'needs --topic'],
    ['--mqtt-user gateway', 'no broker'],
    ['--mqtt 127.0.0.1:1883 --topic #', 'not the address of a broker'],
    ['--mqtt mqtt://gateway:secret@127.0.0.1 --topic #', 'contains credentials'],
    ['--mqtt mqtt://127.0.0.1 --topic # --mqtt-ca ca.pem', 'need TLS'],
    ['--mqtt mqtt://127.0.0.1 --topic meters/#/records', 'not a topic filter'],
    ['--mqtt mqtt://127.0.0.1 --topic meters/{id}', 'not a topic filter'],
  ])('refuses %s', async (options, message) => {
    const { exit, stderr } = await inProcess('gateway', '--data', 'data', ...options.split(' '))
    expect([exit, stderr]).toEqual([2, expect.stringContaining(message)])
    expect(stderr).not.toContain('secret')
  })
})

describe('topics', () => {
  it('name the instrument where a filter says so', () => {
    const topics = new Topics(['meters/{instrument}/records', '$share/all/site/+/{instrument}/#', 'other/#'])
    expect(topics.filters).toEqual(['meters/+/records', '$share/all/site/+/+/#', 'other/#'])
    const seen = ['meters/a/records', 'site/1/b', 'site/1/c/x/y', 'other/d/records', 'meters/e/records/more']
    expect(seen.map((topic) => topics.instrumentIn(topic))).toEqual(['a', 'b', 'c', undefined, undefined])
  })
})
