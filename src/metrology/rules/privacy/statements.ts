/**
 * The statements that meters sign for the `privacy` contract (docs/explanation/contracts/privacy.md). Each field is on
 * its own line.
 */

/**
 * Returns the statement that a meter signs to contribute to a cohort. It includes the cohort and the meter, so the
 * contribution counts only once.
 * @param ciphertext lower-case hexadecimal
 * @example
 * const signature = sign(contributionStatement('street-5', 'meter-7', ciphertext))
 */
export function contributionStatement(cohort: string, meter: string, ciphertext: string): string {
  return `etalon privacy contribution 1\n${cohort}\n${meter}\n${ciphertext}`
}
