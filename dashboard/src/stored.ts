/**
 * Reads a stored preference. Returns `null` if there is none, or if storage is unavailable, as it may be for a page
 * opened from a file.
 */
export function stored(key: string): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

/** Stores a preference, if storage is available, and reloads the page. */
export function store(key: string, value: string): void {
  try {
    localStorage.setItem(key, value)
  } catch {
    // The preference then lasts only if the address holds it too.
  }
  location.reload()
}
