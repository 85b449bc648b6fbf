import type { InspectionKind } from '../../../../metrology/rules/pki/inspections.ts'
import { plainTitle } from '../../../tables/index.ts'
import type { Cells } from './cells.ts'
import { remembering } from './remembering.ts'

/** Reads why an instrument was inspected, in the words of English, German and Portuguese registers. */

/** The first match counts, so that a "routine spot check" renews nothing. */
const WORDS: readonly (readonly [InspectionKind, RegExp])[] = [
  ['complaint', /complain|dispute|befundpru|beschwerde|reklamation|denuncia|reclamac|ouvidoria/],
  [
    'spot-check',
    /spot ?(?:check|test|inspection)|^spot$|surveillance|supervision|random|audit|undercover|stichprobe|berwachung|nachschau|fiscaliza|supervisao|vigilancia|amostragem/,
  ],
  [
    'after-repair',
    /\bre ?(?:inspe|test|check)|follow ?up|(?:after|post|following) ?(?:a )?repair|^repair(?:ed)?$|nachprue?f|instandsetzung|reparatur|pos ?(?:o )?(?:reparo|conserto|manutencao)|^reparo$/,
  ],
  [
    'initial',
    /\b(?:initial|first|inicial|primeira)\b|^new(?: device| installation)?$|\berst(?:eichung|prue?fung|malig)/,
  ],
  [
    'periodic',
    /(?<!non |not |nao )\b(?:periodi|routine|regular|(?:semi|bi)?ann?ual|biennial|scheduled|subsequent|re ?verification|nacheichung|wiederkehrend|turnus|regelm|rotina)/,
  ],
]

/** Returns the kind of inspection that a cell names, or `undefined` if it names none. */
export const kindOf = remembering((cell): InspectionKind | undefined => {
  const words = plainTitle(cell)
  return WORDS.find(([, form]) => form.test(words))?.[0]
})

/** Returns the kind that a row states, as its kind or else as its service, or that `--kind` gives. */
export function kindIn(cells: Cells): InspectionKind | undefined {
  const service = cells.has('kind') ? undefined : kindOf(cells.text('service') ?? '')
  return service ?? kindOf(cells.text('kind') ?? '')
}
