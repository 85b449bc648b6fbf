/** Texts of the search box and its results. */
export const SEARCH = {
  resultsFor: ['Search for “{text}”', 'Suche nach „{text}“', 'Busca por “{text}”'],
  foundStations: ['Stations', 'Tankstellen', 'Postos'],
  stateKeys: ['Keys in the state', 'Schlüssel im Zustand', 'Chaves no estado'],
  stillSearching: ['Still searching: {kinds} …', 'Wird noch durchsucht: {kinds} …', 'Ainda buscando: {kinds} …'],
  notSearched: ['Not searched: {problem}', 'Nicht durchsucht: {problem}', 'Não pesquisado: {problem}'],
  searchScope: [
    'The search covers instruments’ ids and current serial numbers, type approvals, listed stations, heights, whole transaction ids, and the beginnings of state keys. It does not cover seals, readings, declared refuels, the logbook or proposals.',
    'Die Suche umfasst Kennungen und aktuelle Seriennummern von Messgeräten, Baumusterprüfungen, gelistete Tankstellen, Höhen, ganze Transaktionskennungen und die Anfänge von Schlüsseln im Zustand. Plomben, Messwerte, gemeldete Betankungen, das Logbuch und Vorschläge umfasst sie nicht.',
    'A busca abrange identificadores e números de série atuais de instrumentos, aprovações de modelo, postos listados, alturas, identificadores completos de transações e o início de chaves do estado. Não abrange lacres, leituras, abastecimentos declarados, o diário nem propostas.',
  ],
  proveAbsence: [
    'Verify that the state has no such key',
    'Prüfen, dass der Zustand diesen Schlüssel nicht enthält',
    'Verificar que o estado não tem esta chave',
  ],
  manyInstruments: [
    'More than {count} instruments match, so some are left out. Type more of the id or serial number.',
    'Mehr als {count} Messgeräte passen, deshalb fehlen einige. Geben Sie mehr von der Kennung oder Seriennummer ein.',
    'Mais de {count} instrumentos correspondem, por isso faltam alguns. Digite mais do identificador ou do número de série.',
  ],
  searchedInstruments: [
    'Only the first {count} instruments were searched. Before pki 2.4.0, the others are found only by their exact id, or by an exact serial number recorded since pki 2.2.0.',
    'Nur die ersten {count} Messgeräte wurden durchsucht. Vor pki 2.4.0 findet man die übrigen nur über die genaue Kennung oder eine genaue, seit pki 2.2.0 eingetragene Seriennummer.',
    'Só os primeiros {count} instrumentos foram pesquisados. Antes do pki 2.4.0, os outros só são encontrados pelo identificador exato ou por um número de série exato registrado desde o pki 2.2.0.',
  ],
  searchedApprovals: [
    'Only the first {count} type approvals were searched. The others are found by the exact beginning of their id.',
    'Nur die ersten {count} Baumusterprüfungen wurden durchsucht. Die übrigen findet man über den genauen Anfang ihrer Kennung.',
    'Só as primeiras {count} aprovações de modelo foram pesquisadas. As outras são encontradas pelo início exato do identificador.',
  ],
  searchedStations: [
    'Only the first {count} stations of {region} were searched.',
    'Nur die ersten {count} Tankstellen von {region} wurden durchsucht.',
    'Só os primeiros {count} postos de {region} foram pesquisados.',
  ],
  manyKeys: [
    'More than {count} keys begin like this. Type more of the key.',
    'Mehr als {count} Schlüssel beginnen so. Geben Sie mehr vom Schlüssel ein.',
    'Mais de {count} chaves começam assim. Digite mais da chave.',
  ],
  unrankedStations: [
    'Stations with these words in their name or address. For a ranking, type a whole city or area.',
    'Tankstellen mit diesen Wörtern in Name oder Adresse. Für eine Rangliste geben Sie eine Stadt oder ein Gebiet ganz ein.',
    'Postos com estas palavras no nome ou no endereço. Para uma classificação, digite a cidade ou a área por inteiro.',
  ],
} as const
