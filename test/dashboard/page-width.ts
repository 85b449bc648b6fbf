import type { Page } from 'playwright-core'

/** The narrowest screen that every page must fit. */
export const PHONE = { width: 360, height: 740 } as const

/** Names what is too wide: the page itself, a table that hides a column, or a term that covers its value. */
export const overflowing = (page: Page): Promise<readonly string[]> =>
  page.evaluate(() =>
    [document.documentElement, ...document.querySelectorAll('.scroll:has(> .narrow-cards), dt')]
      .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)
      .map((it) => `${it.getAttribute('aria-label') ?? it.textContent?.slice(0, 40)}: ${it.scrollWidth} px`),
  )
