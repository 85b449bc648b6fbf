/** Texts of the first page, and of the links that lead to it and from it. */
export const HOME = {
  home: ['Home', 'Start', 'Início'],
  checkBill: ['Check a bill', 'Rechnung prüfen', 'Conferir uma conta'],
  attentionOf: [
    '{organization}: what needs attention',
    '{organization}: was Aufmerksamkeit braucht',
    '{organization}: o que requer atenção',
  ],
  awaitedVotes: ['Awaiting your vote', 'Ihre Stimme steht aus', 'Aguardando o seu voto'],
  voteBy: ['Vote by {time}.', 'Abstimmung bis {time}.', 'Vote até {time}.'],
  suspectPlaces: ['Suspect stations and pumps', 'Verdächtige Tankstellen und Säulen', 'Postos e bombas suspeitos'],
  withdrawnTypes: ['Withdrawn types', 'Zurückgezogene Bauarten', 'Modelos retirados'],
  suspendedInstruments: ['Suspended instruments', 'Gesperrte Messgeräte', 'Instrumentos suspensos'],
  recentFindings: ['Recent findings', 'Neue Befunde', 'Observações recentes'],
  noneFound: ['None found.', 'Nichts gefunden.', 'Nada encontrado.'],
  andMore: ['And {count} more.', 'Und {count} weitere.', 'E mais {count}.'],
  mayBeMore: ['The ranking may have more.', 'Die Rangliste kann weitere enthalten.', 'A classificação pode ter mais.'],
  searchedFirst: [
    'Only the first {count} were searched.',
    'Nur die ersten {count} wurden durchsucht.',
    'Só os primeiros {count} foram pesquisados.',
  ],
  anchoredSince: [
    'Covers single records anchored since {time}.',
    'Umfasst einzelne Datensätze, die seit {time} verankert wurden.',
    'Abrange registros individuais ancorados desde {time}.',
  ],
} as const
