/** The words of exports in ten languages. They are not taken from the reader, which need not know all of them. */

const KEYS = 'date time start end value unit direction status register power import export measured substitute missing'

function language(zone: string, date: string, mark: string, words: string, harmless: string) {
  const all = words.split('|')
  const keys = KEYS.split(' ')
  return { zone, date, mark, word: (key: string) => all[keys.indexOf(key)] as string, harmless: harmless.split('|') }
}

export const LANGUAGES = [
  language(
    'America/New_York',
    '$2/$3/$1',
    '.',
    'Date|Time|Start|End|Value|Unit|Direction|Quality|Meter reading|Power|Consumption|Export|Actual|Estimated|Missing',
    'Exported on=@|Address=12 W Solar Street|Contracted power=11 kW|Data export|Price=0.31 USD/kWh|Export date=@',
  ),
  language(
    'Europe/Vienna',
    '$3.$2.$1',
    ',',
    'Datum|Uhrzeit|von|bis|Wert|Einheit|Energierichtung|Status|Zählerstand|Leistung|Bezug|Einspeisung|Wahrer Wert|Ersatzwert|Fehlender Wert',
    'Exportiert am=@|Adresse=Am Gaswerk 3|Anschlussleistung=11 kW|Export vom=@|Jahresverbrauch=3500 kWh',
  ),
  language(
    'Europe/Paris',
    '$3/$2/$1',
    ',',
    'Date|Heure|Début|Fin|Valeur|Unité|Sens|Statut|Index|Puissance|Consommation|Injection|Mesurée|Estimée|Manquante',
    "Date d'export=@|Adresse=4 rue de la Production|Puissance souscrite=9 kVA|Export des données",
  ),
  language(
    'Europe/Madrid',
    '$3/$2/$1',
    ',',
    'Fecha|Hora|Inicio|Fin|Valor|Unidad|Sentido|Método de obtención|Lectura|Potencia|Consumo|Energía vertida|Real|Estimada|Sin datos',
    'Fecha de exportación=@|Dirección=Calle Real 5|Potencia contratada=4,6 kW',
  ),
  language(
    'Europe/Lisbon',
    '$3/$2/$1',
    ',',
    'Data|Hora|Início|Fim|Valor|Unidade|Sentido|Estado|Leitura|Potência|Consumo|Injeção|Real|Estimado|Em falta',
    'Exportado em=@|Morada=Rua do Sol 7|Potência contratada=6,9 kVA',
  ),
  language(
    'Europe/Rome',
    '$3/$2/$1',
    ',',
    'Data|Ora|Inizio|Fine|Valore|Unità|Direzione|Stato|Lettura|Potenza|Prelievo|Immissione|Reale|Stimato|Mancante',
    'Esportato il=@|Indirizzo=Via Roma 1|Potenza impegnata=3 kW',
  ),
  language(
    'Europe/Amsterdam',
    '$3-$2-$1',
    ',',
    'Datum|Tijd|Van|Tot|Waarde|Eenheid|Richting|Status|Meterstand|Vermogen|Afname|Teruglevering|Gemeten|Geschat|Ontbrekend',
    'Geëxporteerd op=@|Adres=Kerkstraat 2|Gecontracteerd vermogen=17 kW',
  ),
  language(
    'Europe/Warsaw',
    '$1-$2-$3',
    ',',
    'Data|Godzina|Od|Do|Wartość|Jednostka|Kierunek|Status|Stan licznika|Moc|Pobór|Oddanie|Rzeczywiste|Szacowane|Brak danych',
    'Data eksportu=@|Adres=ul. Polna 8|Moc umowna=12 kW',
  ),
  language(
    'Europe/Stockholm',
    '$1-$2-$3',
    ',',
    'Datum|Tid|Från|Till|Värde|Enhet|Riktning|Status|Mätarställning|Effekt|Förbrukning|Inmatning|Uppmätt|Beräknad|Saknas',
    'Exporterad=@|Adress=Storgatan 9|Abonnerad effekt=14 kW',
  ),
  language(
    'Europe/Helsinki',
    '$3.$2.$1',
    ',',
    'Päivämäärä|Aika|Alkuaika|Loppuaika|Määrä|Yksikkö|Suunta|Laatu|Mittarilukema|Teho|Kulutus|Tuotanto|Mitattu|Arvioitu|Puuttuva',
    'Luotu=@|Osoite=Rantatie 6|Pääsulake=3x25 A',
  ),
]
