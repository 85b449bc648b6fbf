import { RECORD_FINDINGS, type RecordFinding } from '../../../src/metrology/rules/pki/findings/findings.ts'
import { currentLanguage } from '../texts.ts'

/** Translations of the findings. The English sentences are shared with the CLI. */
const TRANSLATIONS: Readonly<Record<RecordFinding, { readonly de: string; readonly pt: string }>> = {
  'counter-gap': {
    de: 'Datensätze mit Zählern vor diesem fehlen.',
    pt: 'Faltam registros com contadores anteriores a este.',
  },
  'counter-not-new': {
    de: 'Der Zähler ist nicht größer als der des vorigen Datensatzes.',
    pt: 'O contador não é maior do que o do registro anterior.',
  },
  'counter-not-signed': {
    de: 'Die Unterschrift deckt den Zähler nicht ab.',
    pt: 'A assinatura não abrange o contador.',
  },
  'time-not-signed': { de: 'Die Unterschrift deckt keine Zeit ab.', pt: 'A assinatura não abrange nenhuma hora.' },
  'clock-not-synchronized': {
    de: 'Die Uhr des Messgeräts war nicht synchronisiert.',
    pt: 'O relógio do instrumento não estava sincronizado.',
  },
  'time-in-future': {
    de: 'Die Zeit des Datensatzes ist der des Netzes voraus.',
    pt: 'A hora do registro está adiantada em relação à rede.',
  },
  'time-backwards': {
    de: 'Eine Zeit liegt vor einer früheren, in diesem Datensatz oder in denen davor.',
    pt: 'Uma hora é anterior a outra já indicada, neste registro ou nos anteriores.',
  },
  'clock-changed': {
    de: 'Die Uhr wurde gestellt, während sie eine Dauer maß. Die Zeiten sind daher nicht vergleichbar.',
    pt: 'O relógio foi acertado enquanto media uma duração, por isso as horas não são comparáveis.',
  },
  'serial-differs': {
    de: 'Der Datensatz enthält andere Seriennummern als die des Messgeräts.',
    pt: 'O registro contém números de série diferentes do número do instrumento.',
  },
  'serial-missing': {
    de: 'Der Datensatz enthält keine Seriennummer, obwohl für das Messgerät eine registriert ist.',
    pt: 'O registro não contém número de série, embora o instrumento tenha um registrado.',
  },
  'meter-not-good': {
    de: 'Der Datensatz meldet einen Fehler des Messgeräts oder nicht abrechenbare Größen.',
    pt: 'O registro indica um erro do instrumento ou grandezas que não podem ser faturadas.',
  },
  'value-decreasing': {
    de: 'Ein Zählwerk, das nur steigen kann, ist gesunken, im Datensatz oder seit dem letzten.',
    pt: 'Um totalizador que só pode aumentar diminuiu, neste registro ou desde o último.',
  },
  'register-changed': {
    de: 'Ein Vorgang endet mit einem anderen Zählwerk oder einer anderen Einheit, als er begann.',
    pt: 'Uma transação termina com um totalizador ou uma unidade diferente da inicial.',
  },
  'begin-missing': {
    de: 'Ein Vorgang endet, dessen Beginn nicht bekannt ist.',
    pt: 'Termina uma transação cujo início não é conhecido.',
  },
  'end-missing': {
    de: 'Ein Vorgang begann, dessen Ende nicht bekannt ist.',
    pt: 'Começou uma transação cujo fim não é conhecido.',
  },
  'unit-unknown': { de: 'Ein Wert hat eine unbekannte Einheit.', pt: 'Um valor tem uma unidade desconhecida.' },
  'quantity-unreadable': {
    de: 'Die Nachricht enthält einen Wert, der keine gültige D-SI-Größe ist, oder eine ungültige OBIS-Kennzahl.',
    pt: 'A mensagem contém um valor que não é uma grandeza D-SI válida, ou um código OBIS inválido.',
  },
  'partly-unreadable': {
    de: 'Ein Teil des Datensatzes ist nicht lesbar. Die Unterschrift deckt ihn ab.',
    pt: 'Uma parte do registro não pode ser interpretada. A assinatura a abrange.',
  },
  'version-unknown': {
    de: 'Der Datensatz nennt eine andere Hauptversion seines Formats. Seine Bedeutung kann abweichen.',
    pt: 'O registro indica outra versão principal do seu formato. O significado pode ser diferente.',
  },
  'signature-not-der': {
    de: 'Die Unterschrift stimmt, ist aber nicht in DER kodiert, wie das Format es verlangt.',
    pt: 'A assinatura está certa, mas não na codificação DER que o formato exige.',
  },
  'weak-curve': {
    de: 'Die Kurve des Schlüssels bietet weniger als 112 Bit Sicherheit.',
    pt: 'A curva da chave oferece menos de 112 bits de segurança.',
  },
  'zone-not-signed': {
    de: 'Die Unterschrift deckt die Ortszeit ab, aber nicht ihre Zeitzone.',
    pt: 'A assinatura abrange a hora local, mas não o seu fuso horário.',
  },
  'verification-expired': {
    de: 'Die Eichfrist des Messgeräts war zur Zeit des Datensatzes abgelaufen.',
    pt: 'O prazo de verificação do instrumento tinha terminado à hora do registro.',
  },
}

/** Returns the sentence for a finding. Unknown codes, which a later contract version may report, are returned as is. */
export function findingSentence(code: string): string {
  if (!Object.hasOwn(RECORD_FINDINGS, code)) return code
  const language = currentLanguage()
  return language === 'en' ? RECORD_FINDINGS[code as RecordFinding] : TRANSLATIONS[code as RecordFinding][language]
}

/** The findings on a record, in words. */
export function Findings({ of = [] }: { readonly of: readonly string[] | undefined }) {
  if (of.length === 0) return <>–</>
  return (
    <ul class="lines">
      {of.map((code) => (
        <li key={code} title={code}>
          {findingSentence(code)}
        </li>
      ))}
    </ul>
  )
}
