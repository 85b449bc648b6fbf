import { ocmfRecord } from '../src/apps/demo/ocmf.ts'

/**
 * Returns the arguments of `pki.anchor` for a charging session with its begin and end, in kWh.
 * @param sign returns base64
 */
export function chargingSession(
  header: Parameters<typeof ocmfRecord>[0],
  { TM, begin, end }: { readonly TM: string; readonly begin: number; readonly end: number },
  sign: (payload: string) => string,
): { readonly format: 'ocmf'; readonly message: string } {
  const readings = [
    JSON.stringify({ TM, TX: 'B', RV: begin, RI: '1-b:1.8.0', RU: 'kWh', RT: 'DC', EF: '', ST: 'G' }),
    JSON.stringify({ TM, TX: 'E', RV: end, ST: 'G' }),
  ]
  const message = ocmfRecord({ GI: 'bench', GS: '1', ...header }, readings, (it) => ({ SE: 'base64', SD: sign(it) }))
  return { format: 'ocmf', message }
}
