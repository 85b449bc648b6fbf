import type { Fields } from './list-file.ts'

/** The column titles of an authority's lists of instruments, inspections, repairs and licences. */

const NUMBER = '(?:id|number|no|nr|nummer|code|kennung|#)'
const NUMERO = '(?:id|n|no|numero|codigo|cod)(?:d[aeo])?'
const form = (words: string): RegExp => new RegExp(`^(?:${words})$`)
/** Matches titles such as `Store ID`, `Standortnummer` or `Código do posto`. */
const numberOf = (words: string, portuguese: string): RegExp => form(`(?:${words})${NUMBER}|${NUMERO}(?:${portuguese})`)

const TITLES = {
  instrument: [
    /^instrument$/,
    numberOf('instrument|device|meter|zahler|(?:mess)?gerate?', 'inmetro|instrumento|medidor'),
    /^(?:inmetro(?:number|no)|meter)$/,
    /^id$/,
  ],
  serial: [
    form(
      'serial(?:number|num|no|nr|#)?|s/n|(?:serien|fabrik)(?:nummer|nr)|n(?:umer)?o?(?:de)?serie(?:(?:do)?fabricante)?',
    ),
  ],
  type: [
    /^type$/,
    form(
      '(?:device|instrument|meter)type|(?:mess)?gerate(?:art|typ)|typ|tipo(?:d[eo])?(?:medidor|instrumento|equipamento)?',
    ),
    /^art$/,
  ],
  make: [form('make|manufacturer|hersteller|fabrikat|fabricante|marca')],
  model: [form('modell?|modelo')],
  approval: [
    /^approval$/,
    form(
      `(?:type)?approval(?:${NUMBER}|ordinance)?|(?:bauart)?zulassung(?:snummer|snr)?|portaria(?:de)?(?:aprovacao|inmetro)?|aprovacao(?:de)?(?:modelo)?`,
    ),
  ],
  place: [
    /^place$/,
    numberOf('place|store|station|site|location|standort|filial|tankstellen', 'local|posto|estabelecimento|isimp'),
    form('store|station|site|location|standort|aufstellort|local(?:d[ae])?(?:verificacao|instalacao)?'),
  ],
  // A nozzle's number is not a pump's.
  pump: [form(`(?:pump|(?:zapf)?saulen?|bomba)${NUMBER}?|${NUMERO}bomba`)],
  holder: [
    /^holder$/,
    numberOf('holder|owner|customer|halter|verwender|kunden', 'proprietario|detentor'),
    form('owner|halter|verwender|proprietario|detentor'),
  ],
  deleted: [form('(?:is)?(?:deleted|removed)|geloscht|stillgelegt|excluido|baixado')],
  date: [
    form(
      '(?:inspection|verification|test|repair)date|dateof(?:inspection|verification|test|repair)|(?:inspected|verified|repaired)(?:on|at)|(?:pruf|eich|instandsetzungs|reparatur)datum|gepruftam|data(?:d[aeo])?(?:(?:ultima)?verificacao|laudo|ensaio|inspecao|reparo)',
    ),
    form('date|datum|data'),
  ],
  result: [form('(?:inspection|test)?result|outcome|pass/?fail|(?:pruf)?ergebnis|(?:ultimo)?resultado')],
  order: [form('order|sequence(?:number|no)?|reihenfolge|sequencia')],
  reinspection: [form('(?:is)?re(?:inspection|test)|nachprufung|reinspecao')],
  service: [form('service(?:type)?|inspectiontype|prufart|tipo(?:de)?servico')],
  'last-valid-day': [
    /^lastvalidday$/,
    form(
      'valid(?:until|to|through)|expir(?:es|y|ation)(?:date)?|gultigbis|geeichtbis|validoate|(?:data(?:d[ae])?)?validade',
    ),
    form('verifieduntil|verificadoate|validity|gultigkeit'),
  ],
  deadline: [form('deadline|(?:repair|verify)by|frist|prazo')],
  error: [
    form(
      String.raw`(?:measured)?error|(?:(?:measured)?error|deviation|(?:mess)?abweichung|fehler|erro)[[(]?(?:in|em)?(?:%|percent|prozent)[\])]?`,
    ),
  ],
  seal: [form(`(?:new)?seals?${NUMBER}?|(?:ne[wu]e?)?plomben?${NUMBER}?|siegel|(?:novos?)?lacres?`)],
  certificate: [form(`(?:certificate|eichschein)${NUMBER}?|(?:${NUMERO})?certificado`)],
  repairer: [
    form(
      `(?:repair(?:ers?)?)?mark|(?:repairer|licen[cs]e)${NUMBER}|instandsetzer(?:kennzeichen|${NUMBER})|marca(?:de)?reparo|(?:${NUMERO})?autorizacao`,
    ),
    form('repairer|licen[cs]e|instandsetzer|permissionaria'),
  ],
  kind: [form('kinds?|(?:instrument|device)?types?|(?:mess)?geratearten?|tipos?(?:de)?(?:instrumentos?)?')],
  since: [
    form('since|(?:valid)?from|gultig(?:ab|von)|seit|(?:valido)?desde'),
    form('issued(?:on)?|issuedate|dateissued|erteiltam|(?:data(?:de)?)?emissao'),
  ],
  status: [
    form(
      '(?:licen[cs]e|permit|registration|lizenz|befugnis|zulassungs)status|(?:status|situacao)(?:d[ae])?(?:licenca|autorizacao)',
    ),
    form('status|situacao|zustand'),
  ],
} as const satisfies Fields['titles']

/** In a list of inspections, `kind` is that of the visit, and not of the instrument. */
const KIND_TITLES = [
  form(
    '(?:inspection|visit|test|verification)(?:kind|reason|purpose)|(?:visit|test|verification)type|(?:kind|type|purpose)of(?:inspection|visit|test|verification|service)|reasonfor(?:inspection|visit|test)|prufungsart|eichart|(?:pruf|prufungs|eich)(?:anlass|grund)|artder(?:prufung|eichung)|(?:tipo|motivo|natureza)(?:d[aeo])?(?:verificacao|inspecao|ensaio|visita)|tipodoservico',
  ),
  /^kind$/,
]
/** Titles that mean the kind of inspection only if the column's values do. */
export const VAGUE_KIND_TITLE = form(
  'kind|type|category|purpose|reason|art|typ|anlass|grund|tipo|motivo|servico|verificacao',
)

export const ENTRY_FIELDS: Fields = {
  found: ['instrument', 'serial', 'type', 'make', 'model', 'approval', 'place', 'pump', 'holder', 'deleted'],
  named: ['public'],
  keys: ['instrument', 'serial'],
  titles: TITLES,
}

const VISIT = ['instrument', 'serial', 'date', 'order', 'deadline', 'seal'] as const
/** An authority's remarks often name people, so they are read only on request. */
const OF_VISITS = { named: ['reason'], keys: ['instrument', 'serial'], titles: TITLES } as const

export const INSPECTION_FIELDS: Fields = {
  ...OF_VISITS,
  titles: { ...TITLES, kind: KIND_TITLES },
  found: [...VISIT, 'result', 'reinspection', 'kind', 'service', 'last-valid-day', 'valid-for', 'error', 'certificate'],
}
export const REPAIR_FIELDS: Fields = { ...OF_VISITS, found: [...VISIT, 'repairer'] }
export const LICENCE_FIELDS: Fields = {
  found: ['repairer', 'kind', 'since', 'last-valid-day', 'valid-for', 'verify-within', 'status'],
  // Naming a member lets it report repairs, which is the issuer's own decision.
  named: ['member', 'reason'],
  keys: ['repairer'],
  titles: TITLES,
}
