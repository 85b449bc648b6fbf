import { plainTitle } from '../../../tables/index.ts'

/** Keywords used in exports, in the languages of Western, Northern and Central Europe and the Americas. */

/** `import` is energy that was consumed. `export` is energy that was fed in or generated. */
export type Direction = 'import' | 'export'

/**
 * Compiles a whitespace-separated list of alternatives into a pattern that matches the output of `plainTitle`. In the
 * list, `_` stands for a space, and `<` and `>` stand for word boundaries.
 */
const anyOf = (list: string): RegExp =>
  new RegExp(
    list
      .trim()
      .replace(/\s+/g, '|')
      .replaceAll('_', ' ')
      .replace(/<(?!!)|>/g, '\\b'),
  )

export const says = (words: RegExp, text: string): boolean => words.test(plainTitle(text))

export const START = anyOf(
  `start begin anfang debut inizio <(?:from|von|ab|inicio|inicial|desde|van|fra|fran|dal|dalle|od)> ^de$ alku`,
)
export const END = anyOf(
  `ende> ^end[zdt] <eind <slut loppu ^do$ <(?:end|ending|to|until|bis|fim|fin|fine|final|ate|termino|hasta|tot|till?)>`,
)
export const HOUR = anyOf(
  '<(?:hour|hr|he|hora|ora|heure|stunde|uur|time|timme|tunti|godzina)> ^(?:uhrzeit|zeit|tijd|tid|aika)$',
)
export const TIME = anyOf(`${START.source} ${END.source} ${HOUR.source}
  time zeit tijd <tid <dat[aeou] datum date> horodat fecha <(?:day|tag|dia|jour|giorno|dag|ts|utc)> period interval epoch unix aika paiva czas`)

const IMPORT =
  anyOf(`usage <used> consum consom verbrauch bezug bezogen entnahme import(?!e>|o>) deliver offtake afname verbruik
  levering soutir prelev preliev forbru[gk] kulutus pobor pobran zuzycie odber spotreb purchas`)
const EXPORT =
  anyOf(`export feed(?!er) <fed> einspeis eingespeis rue?ckspeis lieferung abgabe erzeug (?<!v|ue?b)ertrag ue?berschuss gener(?:at|ac|ad)
  solar <pv> photovolt fotovolt receiv inje[ckt] inyec gerac gerad produ(?:c[ei]|[ck]ti|[ck][acs]|z|it) prodott yield surplus excess
  exced vertid immess immiss cedut terug_?(?:ge)?lever invoed opwek opgewekt return <sold> inn?mat tuotan myynti oddan vyrob dodavk
  outflow outgoing reverse <(?:out|output|sent)> ^b1$ abgegeben geliefert vend(?:id|ut|u>) discharg`)
const TO_GRID = anyOf('<to_(?:the_)?(?:grid|net|utility) <(?:ins|ans|in_das)_netz <til_net <grid_out>')
const FROM_GRID = anyOf('<from_(?:the_)?(?:grid|net|utility) <(?:vom|aus_dem)_netz <fra_net')

/** Returns groups C and D of an electricity OBIS code: the measured quantity, and how it is processed. */
function obisIn(text: string): readonly number[] {
  return /(?<![\d.])(\d\d?)[._]([4-9]|29)[._]\d(?![\d])/.exec(text)?.slice(1).map(Number) ?? []
}

/** Returns the directions that a text names. */
export function directionsIn(text: string): Direction[] {
  const plain = plainTitle(text)
  const [quantity] = obisIn(text)
  const sign = /(?<![\w-])(?:[AP]([+-])|([+-])[AP])(?![\w-])/.exec(text)?.slice(1).join('')
  const isToGrid = TO_GRID.test(plain) || sign === '-'
  const isFromGrid = FROM_GRID.test(plain) || sign === '+'
  // An OBIS code, a sign, or a phrase such as "to grid" is more reliable than a word such as "delivered".
  const [isImport, isExport] =
    isToGrid || isFromGrid || quantity === 1 || quantity === 2
      ? [isFromGrid || quantity === 1, isToGrid || quantity === 2]
      : [IMPORT.test(plain.replace(EXPORT, '')), EXPORT.test(plain)]
  return [...(isImport ? (['import'] as const) : []), ...(isExport ? (['export'] as const) : [])]
}

export const POWER = anyOf('leistung> <power> potencia potenza puissance vermogen <effekt> <demand> <moc> <teho>')
export const ENERGY = anyOf(`energ electri arbeit lastgang
  <(?:value|wert|messwert|valor|valore|valeur|waarde|varde|wartosc|maara|menge|mængde|quantity|volume?|reading)>`)

/** Returns whether a text refers to power instead of energy, in words or by its OBIS code. */
export const isPowerText = (text: string): boolean =>
  (says(POWER, text) && !/energ|arbeit|usage|consum/i.test(text)) || (obisIn(text)[1] ?? 8) < 8

const NOT_ACTIVE = anyOf(
  'rea[ckt]?ti[vfe] blind(?!e) scheinl scheina ap?parent indu[ck]ti [ck]apa[cz]iti <[km]?va(?:r|rh|h)>',
)
/**
 * Returns whether a text names an electrical quantity other than active energy or power, such as reactive or apparent
 * energy.
 */
export const isNotActive = (text: string): boolean =>
  says(NOT_ACTIVE, text) || ((obisIn(text)[0] ?? 0) > 2 && (obisIn(text)[0] ?? 0) < 15)

/** Matches titles of columns that do not hold metered energy, even if they mention an energy unit. */
export const NOT_METERED =
  anyOf(`cost price kosten preis preco precio prix prijs custo [$€£] forecast prognos vorjahr <co2>
  eigenverbrauch self_?consum auto_?cons <(?:eur|usd|brl|max\\w*|peak|demand|status)>`)

const REGISTER =
  anyOf(`za?e?hlerstand meterstand <stand> (?:meter|register)_read <register> cumul kumul leitura lectura lettura
  <index> <counter> lifetime stan_licznika matarstallning malerstand lukema`)
export const isRegisterText = (text: string): boolean => says(REGISTER, text) || obisIn(text)[1] === 8

/** Patterns for column titles and for labels above the header, keyed by the kind of information they introduce. */
export const LABELS = {
  unit: anyOf(
    '^(?!business|org)(?:\\w+_)?units?(?:_of_measure\\w*)?$ ^(?:uom|me|dim|dimension)$ einheit$ ^unidad ^unit[ea]> eenheid$ enhe[dt]$ ^yksikko ^jednost',
  ),
  direction: anyOf('direction richtung richting retning riktning <sens> sentido direzione <flow> kierunek suunta'),
  kind: anyOf(
    '<typ type> tipo art> register obis kennzahl channel kanal grandeur quantity messgro ^(?:messung|measurement|metric)$',
  ),
  factor: anyOf('^(?:meter_|ct_|scal\\w+_|wandler|zahler)?(?:fa[ck]?tor|facteur|multipli\\w+|[ck]onstante?|ratio)$'),
  status: anyOf('statu[st] qual[ie] [kc][vw]?alit estado <stato> <flag valid metodo laatu'),
  zone: anyOf('time_?zone zeitzone tijdzone fuseau <fuso> zona_hor ^tz$'),
  meter: anyOf('^(?:meter|za?e?hler|gerate?|compteur|contador|medidor|device)_?(?:id|no|nr|num\\w+)?$ seri[ae]'),
  remark: anyOf('^notes?$ remark comment bemerk anmerk kommentar hinweis observa opmerk ^column_\\d+$'),
  party: anyOf(
    'add?res anschrift morada indirizzo osoite customer kunde client company firma supplier lieferant gemeinschaft disclaimer <plan>',
  ),
} as const

/** The quality of a value, according to its status flag. */
export type Status = 'measured' | 'substitute' | 'missing' | 'unknown'

/** Keywords for each status. The worst status is tested first, because "not valid" also contains "valid". */
const STATUS_WORDS = [
  [
    'missing',
    anyOf(`missing fehl(?!erfrei) kein\\w*_(?:wert|dat|mess) no_(?:data|read|value) manqu ausente <falta ontbre geen_gegevens mancant
    mangl puuttu saknas <brak> <s(?:in|em)_da[td]os invalid ungue?ltig gestoe?rt fault> error`),
  ],
  [
    'substitute',
    anyOf(`ersatz subst sustit estim <stimat schae?tz geschat interpol extrapol berechnet errechnet rechnerisch calcul beregn
    arvio berakn uppskatt szacow prognos forecast vorlae?ufig provis prelim nachgetragen manu[ae]l reconstit`),
  ],
  ['unknown', anyOf('<(?:not|nicht|non|nao|niet|ikke)>')],
  [
    'measured',
    anyOf(`<wahr echtwert <gemessen <gue?ltig <measured <actual <valid <reale?> <reel <mesure <medid <gemeten <uitgelezen
    <gevalideerd <malt> <mitattu <uppmatt <rzeczywist ^(?:ok|good|read|[wargm0]|l1|val|220)$`),
  ],
] as const

const SUBSTITUTE_CODE = /^(?:[es]\d{0,2}|l[23]|est|67)$/i

/** @param isCode whether the text comes from a status column, where a short code such as `E` can be a status */
export function statusIn(text: string, isCode = false): Status {
  if (isCode && SUBSTITUTE_CODE.test(text)) return 'substitute'
  return STATUS_WORDS.find(([, words]) => says(words, text))?.[0] ?? 'unknown'
}

export const NO = anyOf('^(?:0|n|no|nein|non|nee|nao|false|falsch)$')
export const YES = anyOf('^(?:1|x|y|j|\\*|yes|ja|oui|si|sim|true|wahr)$')
