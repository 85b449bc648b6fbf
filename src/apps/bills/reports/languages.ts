/**
 * The languages that all pages support. They are in a separate file so that the dashboard can import them without the
 * bill texts.
 */
export const LANGUAGES = ['en', 'de', 'pt'] as const
export type Language = (typeof LANGUAGES)[number]

export const LOCALES = { en: 'en', de: 'de', pt: 'pt-BR' } as const
