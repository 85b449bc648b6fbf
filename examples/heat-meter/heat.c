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
static const double MEGAPASCAL = 1.6;
static const double CELSIUS_MAX = 180, LITRES_MAX = 1e9;

static _Noreturn void reject(long line, const char *reason) {
  fprintf(stderr, "line %ld: %s\n", line, reason);
  exit(1);
}

int main(int argc, char **argv) {
  /* The parameters are canonical JSON, with sorted keys and no spaces. volumePpm is optional: each meter has its own. */
  int difference_min, price_micro, volume_ppm = 0;
  const char *format = "{\"differenceMinKelvin\":%d,\"priceMicro\":%d,\"volumePpm\":%d}";
  if (argc != 2 || sscanf(argv[1], format, &difference_min, &price_micro, &volume_ppm) < 2) {
    fputs("expected the parameters differenceMinKelvin and priceMicro\n", stderr);
    return 1;
  }

  char text[128];
  long line = 1;
  if (!fgets(text, sizeof text, stdin) || !strstr(text, "litres,flow,return"))
    reject(line, "expected the header litres,flow,return");

  double total_litres = 0, kilojoules = 0;
  int is_in_range = 1;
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
    if (litres > 0 && flow - back < difference_min) is_in_range = 0;
  }

  const double kilowatt_hours = kilojoules / 3600;
  printf("{\"values\":[{\"name\":\"heat\",\"value\":\"%.3f\",\"unit\":\"kWh\"},", kilowatt_hours);
  printf("{\"name\":\"volume\",\"value\":\"%.1f\",\"unit\":\"l\"}],", total_litres);
  printf("\"checks\":[{\"rule\":\"temperature-difference\",\"demand\":\"at least %d K\",\"holds\":%s}],",
         difference_min, is_in_range ? "true" : "false");
  printf("\"amounts\":[{\"name\":\"charge\",\"amount\":\"%.2f\",\"currency\":\"EUR\"}]}\n",
         kilowatt_hours * price_micro / 1e6);
  return 0;
}
