import { expect, it, vi } from 'vitest'
import { EtalonError } from '../../src/base/errors.ts'
import { sayError } from '../../src/cli/output.ts'

it('timestamps in an error are printed as dates', () => {
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  sayError(new EtalonError('client/bad-arguments', 'no key at 1772362800000', { remedy: 'Ask for another time.' }))
  const text = written.mock.calls.join('')
  written.mockRestore()
  expect(text).toContain('error client/bad-arguments: no key at 2026-03-01T11:00:00.000Z\n  what to do: Ask')
})
