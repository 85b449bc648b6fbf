/*
 * The calculator of a heat meter whose flow sensor is in the return pipe (EN 1434-1).
 *
 * It is an ordinary command. Standard input has the raw data, the first argument has the parameters, and standard
 * output gets the result. To reject the raw data, it writes the reason to standard error and exits with status 1.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "water.h"

/* EN 1434-1 fixes the pressure at which the heat coefficient is computed. */
constexpr double MEGAPASCAL = 1.6;
constexpr double CELSIUS_MAX = 180;
constexpr double LITRES_MAX = 1e9;

[[noreturn]] static void reject(long line, const char *reason) {
  fprintf(stderr, "line %ld: %s\n", line, reason);
  exit(1);
}

/*
 * Returns the value of a top-level key in canonical JSON, which has no spaces, or nullptr if the key is absent. It searches
 * by name, because a later version's parameters can appear anywhere among the sorted keys.
 */
static const char *find_value(const char *json, const char *key) {
  const size_t length = strlen(key);
  int depth = 0;
  for (const char *at = json; *at; at++) {
    if (*at == '{' || *at == '[') depth++;
    if (*at == '}' || *at == ']') depth--;
    if (*at != '"') continue;
    at++;
    if (depth == 1 && !strncmp(at, key, length) && !strncmp(at + length, "\":", 2)) return at + length + 2;
    while (*at && *at != '"') at += *at == '\\' && at[1] ? 2 : 1;
    if (!*at) break;
  }
  return nullptr;
}

/* Exits unless the parameter is an integer, so that no value is ever silently ignored. */
static long long integer_parameter(const char *json, const char *key) {
  const char *value = find_value(json, key);
  char *end = nullptr;
  const long long number = value ? strtoll(value, &end, 10) : 0;
  if (value && end != value && (*end == ',' || *end == '}')) return number;
  fprintf(stderr, "expected the integer parameter %s\n", key);
  exit(1);
}

int main(int argc, char **argv) {
  const char *parameters = argc == 2 ? argv[1] : "{}";
  const long long difference_min = integer_parameter(parameters, "differenceMinKelvin");
  const long long price_micro = integer_parameter(parameters, "priceMicro");
  /* Each meter has its own correction. A version that does not declare this device parameter applies none. */
  const long long volume_ppm = find_value(parameters, "volumePpm") ? integer_parameter(parameters, "volumePpm") : 0;

  char text[128];
  long line = 1;
  if (!fgets(text, sizeof text, stdin) || !strstr(text, "litres,flow,return"))
    reject(line, "expected the header litres,flow,return");

  double total_litres = 0, kilojoules = 0;
  bool is_in_range = true;
  while (line++, fgets(text, sizeof text, stdin)) {
    if (text[strspn(text, " \r\n")] == '\0') continue;
    double litres, flow, back;
    char rest;
    if (sscanf(text, "%lf,%lf,%lf %c", &litres, &flow, &back, &rest) != 3) reject(line, "expected three numbers");
    if (!(litres >= 0 && litres <= LITRES_MAX)) reject(line, "the volume is out of range");
    if (!(back >= 0 && back <= flow && flow <= CELSIUS_MAX)) reject(line, "expected 0 <= return <= flow <= 180");

    litres *= 1 + volume_ppm / 1e6;
    const Water hot = water_at(flow, MEGAPASCAL), cold = water_at(back, MEGAPASCAL);
    kilojoules += litres / 1000 / cold.volume * (hot.enthalpy - cold.enthalpy);
    total_litres += litres;
    if (litres > 0 && flow - back < difference_min) is_in_range = false;
  }

  const double kilowatt_hours = kilojoules / 3600;
  printf("{\"values\":[{\"name\":\"heat\",\"value\":\"%.3f\",\"unit\":\"kWh\"},", kilowatt_hours);
  printf("{\"name\":\"volume\",\"value\":\"%.1f\",\"unit\":\"l\"}],", total_litres);
  printf("\"checks\":[{\"rule\":\"temperature-difference\",\"demand\":\"at least %lld K\",\"holds\":%s}],",
         difference_min, is_in_range ? "true" : "false");
  printf("\"amounts\":[{\"name\":\"charge\",\"amount\":\"%.2f\",\"currency\":\"EUR\"}]}\n",
         kilowatt_hours * price_micro / 1e6);
  return 0;
}
