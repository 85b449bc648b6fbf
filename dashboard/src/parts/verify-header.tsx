import { LANGUAGES, type Language } from '../../../src/apps/bills/index.ts'
import { currentLanguage } from '../texts.ts'
import { t } from '../verify-texts.ts'

/** Each language is offered under its own name, because the reader may not understand the current one. */
const NAMES: Readonly<Record<Language, string>> = { en: 'English', de: 'Deutsch', pt: 'Português' }

/** The header of the verification page. It has no links, because a saved copy has nothing to link to. */
export const VerifyHeader = ({ onLanguage }: { readonly onLanguage: (language: Language) => void }) => (
  <header>
    <b class="brand">etalon</b>
    <span class="page-name">{t('checkBill')}</span>
    <select
      aria-label={t('language')}
      value={currentLanguage()}
      onChange={({ currentTarget }) => onLanguage(currentTarget.value as Language)}
    >
      {LANGUAGES.map((language) => (
        <option key={language} value={language} lang={language}>
          {NAMES[language]}
        </option>
      ))}
    </select>
  </header>
)
