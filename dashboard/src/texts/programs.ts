/** Texts about measuring programs and their attested results. */
export const PROGRAMS = {
  programOf: ['Program {software} {version}', 'Programm {software} {version}', 'Programa {software} {version}'],
  programKind: ['Kind', 'Art', 'Tipo'],
  sourceHash: ['Source hash', 'Hash der Quellen', 'Hash das fontes'],
  testVector: ['Test vector {number}', 'Testvektor {number}', 'Vetor de teste {number}'],
  rawDataHash: ['Raw data hash', 'Hash der Rohdaten', 'Hash dos dados brutos'],
  computation: ['Computation', 'Berechnung', 'Cálculo'],
  computedByAll: ['computed by all replicas', 'von allen Repliken berechnet', 'calculado por todas as réplicas'],
  attestedBy: ['attested by {attesters}', 'bestätigt von {attesters}', 'atestado por {attesters}'],
  attester: [
    'replica {replica} of {organization}',
    'Replik {replica} ({organization})',
    'réplica {replica} de {organization}',
  ],
  resultOfAll: [
    'The result was computed by all replicas.',
    'Das Ergebnis wurde von allen Repliken berechnet.',
    'O resultado foi calculado por todas as réplicas.',
  ],
  attestedResult: [
    'The result was attested by {attesters}; the other replicas checked only their signatures.',
    'Das Ergebnis wurde bestätigt von {attesters}; die anderen Repliken haben nur deren Signaturen geprüft.',
    'O resultado foi atestado por {attesters}; as outras réplicas só verificaram as assinaturas.',
  ],
  provenAttested: [
    'A quorum of replicas checked the attesters’ signatures on the result below, without running the program.',
    'Ein Quorum von Repliken hat die Signaturen zum Ergebnis unten geprüft, ohne das Programm auszuführen.',
    'Um quórum de réplicas verificou as assinaturas do resultado abaixo, sem executar o programa.',
  ],
  attestedOutcomeNote: [
    'As recorded at height {height}. Later events are not taken into account.',
    'Wie auf Höhe {height} eingetragen. Spätere Ereignisse sind nicht berücksichtigt.',
    'Como registrado na altura {height}. Eventos posteriores não são considerados.',
  ],
  saltNote: [
    'A program’s result also needs its salt. The operator’s folder RECEIPT.data has the raw data and the salt. Neither leaves your browser.',
    'Das Ergebnis eines Programms braucht auch sein Salt. Der Ordner RECEIPT.data des Betreibers enthält Rohdaten und Salt. Beides bleibt in Ihrem Browser.',
    'O resultado de um programa também precisa do seu salt. A pasta RECEIPT.data do operador tem os dados brutos e o salt. Nenhum sai do navegador.',
  ],
  saltFile: ['Salt file (salt.txt)', 'Salt als Datei (salt.txt)', 'Salt, em arquivo (salt.txt)'],
  saltText: ['Or type the salt', 'oder als Text', 'ou em texto'],
  notASalt: [
    'The salt must have {digits} hexadecimal digits.',
    'Das Salt muss {digits} Hexadezimalziffern haben.',
    'O salt deve ter {digits} dígitos hexadecimais.',
  ],
  rawDataTooLarge: [
    'The raw data is larger than {mib} MiB.',
    'Die Rohdaten sind größer als {mib} MiB.',
    'Os dados brutos têm mais de {mib} MiB.',
  ],
  otherRawDataOrSalt: [
    'This raw data or salt does not belong to the result: the hashes differ.',
    'Rohdaten oder Salt gehören nicht zu diesem Ergebnis: Ihr Hash ist anders.',
    'Os dados brutos ou o salt não são deste resultado: o hash é diferente.',
  ],
  programFailed: [
    'The program failed in your browser, which says nothing about the recorded result: {reason}',
    'Das Programm ist in Ihrem Browser gescheitert. Das sagt nichts über das eingetragene Ergebnis: {reason}',
    'O programa falhou no navegador, o que nada diz sobre o resultado registrado: {reason}',
  ],
  programTooSlow: [
    'it ran for more than {minutes} minutes',
    'Es lief länger als {minutes} Minuten',
    'executou por mais de {minutes} minutos',
  ],
  workerNotLoaded: ['the web worker did not load', 'Der Web Worker wurde nicht geladen', 'o web worker não carregou'],
} as const
