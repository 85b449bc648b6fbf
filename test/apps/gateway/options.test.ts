import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Topics } from '../../../src/apps/gateway/inputs/topics.ts'
import { usualWorkers } from '../../../src/apps/gateway/workers.ts'
import { inProcess } from '../../cli/support.ts'

describe('etalon gateway', () => {
  it.each([
    ['--host 0.0.0.0', 'needs --operator-token-file'],
    ['--sender-token-file token', 'needs --operator-token-file'],
    ['--data postgres://gateway@127.0.0.1/etalon', 'PostgreSQL needs --operator-token-file'],
    ['--tls-key key.pem', 'needs --tls-certificate'],
    ['--folder data/', 'own storage folder'],
    ['--mqtt mqtt://127.0.0.1', 'needs --topic'],
    ['--mqtt-user gateway', 'without a broker'],
    ['--mqtt 127.0.0.1:1883 --topic #', 'not a valid broker URL'],
    ['--mqtt mqtt://gateway:secret@127.0.0.1 --topic #', 'contains credentials'],
    ['--mqtt mqtt://127.0.0.1 --topic # --mqtt-ca ca.pem', 'require TLS'],
    ['--mqtt mqtt://127.0.0.1 --topic meters/#/records', 'not a topic filter'],
    ['--mqtt mqtt://127.0.0.1 --topic meters/{id}', 'not a topic filter'],
  ])('refuses %s', async (options, message) => {
    const { exit, stderr } = await inProcess('gateway', '--data', 'data', ...options.split(' '))
    expect([exit, stderr]).toEqual([2, expect.stringContaining(message)])
    expect(stderr).not.toContain('secret')
  })
})

describe('the default number of workers', () => {
  it.each([
    [1, 8_192, 0],
    [3, 8_192, 3],
    [16, 8_192, 4],
    [16, 1_280, 4],
    [16, 1_024, 2],
    [16, 704, 1],
    [16, 703, 0],
    [16, 256, 0],
  ])('with %i cores and %i MiB of memory is %i', (cores, mebibytes, workers) => {
    expect(usualWorkers(cores, mebibytes * 2 ** 20)).toBe(workers)
  })

  it("respects the container's memory limit", () => {
    const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(2 ** 30)
    onTestFinished(() => limit.mockRestore())
    expect(usualWorkers(16)).toBe(2)
  })
})

describe('MQTT topics', () => {
  it('identify the instrument if the topic filter has an {instrument} placeholder', () => {
    const topics = new Topics(['meters/{instrument}/records', '$share/all/site/+/{instrument}/#', 'other/#'])
    expect(topics.filters).toEqual(['meters/+/records', '$share/all/site/+/+/#', 'other/#'])
    const seen = ['meters/a/records', 'site/1/b', 'site/1/c/x/y', 'other/d/records', 'meters/e/records/more']
    expect(seen.map((topic) => topics.instrumentIn(topic))).toEqual(['a', 'b', 'c', undefined, undefined])
  })
})
