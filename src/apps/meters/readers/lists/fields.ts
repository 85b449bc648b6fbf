/** The fields of lists, and the column titles that name them. */

/** Alternative column titles for each field, as normalized by `plainTitle`. The field's own name always matches. */
export const TITLES = {
  instrument: ['instrument id', 'meter', 'meter id', 'id'],
  'public-key': ['publickey', 'pubkey', 'key', 'pem'],
  curve: [],
  possession: [],
  record: [],
  format: [],
  type: [],
  operator: [],
  approval: ['type approval'],
  serial: ['serial number', 'serial no', 'seriennummer'],
  seal: ['seals'],
  usage: ['usages'],
  'valid-until': [],
  // The title `number` is not accepted for the key number, because many lists use it for a row number.
  'key-number': [],
  reason: [],
  since: ['effective', 'effective date', 'effective from', 'suspended since', 'invalid since'],
  attest: [],
  until: [],
  to: ['new operator'],
  successor: ['new meter'],
  at: ['exchanged at'],
  bill: ['bill number', 'bill id', 'invoice', 'invoice number'],
  from: ['begin', 'start', 'period from', 'period start'],
  end: ['to', 'until', 'period to', 'period end'],
  // The title `amount` is not accepted for the billed energy, because many tables use it for the price.
  billed: [],
  register: ['obis'],
  user: ['card', 'rfid'],
  outlet: [],
  station: [
    'station id',
    'charge box id',
    'chargebox id',
    'charge point',
    'charge point id',
    'charging station',
    'ladestation',
  ],
  connector: ['connector id', 'anschluss'],
  connectors: [],
  // A charging card's id or name.
  tag: [],
  'start-value': [],
  'stop-value': [],
  // The fields of an authority's register, whose titles are in `register-columns.ts`.
  make: [],
  model: [],
  place: [],
  pump: [],
  holder: [],
  public: [],
  deleted: [],
  date: [],
  result: [],
  order: [],
  reinspection: [],
  service: [],
  'last-valid-day': [],
  'valid-for': [],
  deadline: [],
  error: [],
  certificate: [],
  repairer: [],
  kind: [],
  member: [],
  'verify-within': [],
  status: [],
} as const satisfies Record<string, readonly string[]>

export type Field = keyof typeof TITLES

/** The fields that hold dates. Their columns are scanned for the order of day and month. */
export const TIME_FIELDS = [
  'valid-until',
  'since',
  'until',
  'at',
  'date',
  'last-valid-day',
  'deadline',
] as const satisfies readonly Field[]
export type TimeField = (typeof TIME_FIELDS)[number]

/**
 * Fallback titles for fields that match none of `TITLES`, as patterns for `fitsTitle`. Most are German or Portuguese.
 */
export const OTHER_TITLES: Readonly<Partial<Record<Field, RegExp>>> = {
  instrument:
    /^(?:(?:zahler|(?:mess)?gerate?)(?:id|nummer|nr|kennung)?|alterzahler|meter(?:id|number|no)|(?:evse|device|instrument)id|(?:(?:id|numero)do)?medidor|instrumento)$/,
  'public-key': /^(?:(?:offentl(?:icher)?)?schlussel|chave(?:publica)?|publickey)$/,
  curve: /^(?:kurve|curva)$/,
  possession: /^besitznachweis$/,
  type: /^(?:(?:zahler|gerate)?typ|bauart|tipo)$/,
  operator: /^(?:(?:messstellen)?betreiber|operador)$/,
  approval: /^(?:(?:bauart)?zulassung(?:snummer|snr)?|baumusterprufbescheinigung|aprovacao(?:demodelo)?)$/,
  serial: /^(?:(?:serien|fabrik)(?:nummer|nr)|serial(?:number|no|nr)|n(?:umer)?odeserie)$/,
  seal: /^(?:plomben?(?:nummer|nr)?|siegel|lacres?)$/,
  usage: /^schlusselverwendung$/,
  'valid-until': /^(?:gultigbis|ablaufdatum|valid(?:until|to)|validoate|validade)$/,
  'key-number': /^schlussel(?:nummer|nr)$/,
  reason: /^(?:grund|begrundung|motivo)$/,
  since: /^(?:seit|desde)$/,
  to: /^(?:neuer(?:messstellen)?betreiber|novooperador)$/,
  successor: /^(?:neuerzahler|nachfolger|novomedidor)$/,
  at: /^(?:(?:wechsel|tausch)datum|(?:gewechselt|getauscht)am|datadatroca)$/,
  bill: /^(?:rechnung(?:snummer|snr)?|(?:numeroda)?(?:fatura|conta))$/,
  from: /^(?:(?:zeitraum)?von|beginn|de|inicio|start(?:date)?time(?:stamp)?)$/,
  end: /^(?:(?:zeitraum)?bis|ende|ate|fim|stop|(?:stop|end)(?:date)?time(?:stamp)?)$/,
  user: /^(?:(?:ocpp)?id(?:tag|token)|(?:lade)?karte|cartao)$/,
  connector: /^evseid$/,
  outlet: /^(?:ladepunkt|pontoderecarga)$/,
  billed: /^(?:(?:billed|energy|energi[ea]|consumption|verbrauch|consumo)(?:[[(]?[km]?wh[\])]?)?|[km]?wh)$/,
}

/**
 * Returns whether a plain title fits a pattern. Patterns have no spaces or key format hints such as `(pem)`, and write an
 * umlaut as its first letter. The title may have `ae`, `oe` or `ue` for it, or mean those letters, as "Issued" does.
 */
export function fitsTitle(form: RegExp, plain: string): boolean {
  const joined = (words: string): string => words.replace(/[ °]|\((?:pem|hex|base64)\)/g, '')
  return form.test(joined(plain)) || form.test(joined(plain.replace(/(?<=[ao]|(?<!e)u)e/g, '')))
}
