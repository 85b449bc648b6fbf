/** The languages of all pages. The dashboard needs them without the texts of bills. */
export const LANGUAGES = ['en', 'de', 'pt'] as const
export type Language = (typeof LANGUAGES)[number]

export const LOCALES = { en: 'en', de: 'de', pt: 'pt-BR' } as const
