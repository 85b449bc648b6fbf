/** Answers all waiting requests together, and counts how often it has. */
export class Distance {
  trips = 0
  requests = 0
  #trip

  async answer(value) {
    this.requests += 1
    this.#trip ??= new Promise((resolve) => setImmediate(resolve)).then(() => {
      this.#trip = undefined
      this.trips += 1
    })
    await this.#trip
    return value
  }
}
