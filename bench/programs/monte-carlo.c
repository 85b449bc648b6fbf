/* Propagates the distributions of a heat measurement, as in JCGM 101. Standard input gives the number of trials. */
#include <math.h>
#include <stdint.h>
#include <stdio.h>

static uint64_t state = 88172645463325252u;

/* Marsaglia's xorshift64, scaled to the open interval from 0 to 1. */
static double uniform(void) {
  state ^= state << 13;
  state ^= state >> 7;
  state ^= state << 17;
  return ((double)(int64_t)(state >> 12) + 0.5) * 0x1p-52;
}

/* The Box-Muller transform. */
static double normal(double mean, double deviation) {
  double radius = sqrt(-2 * log(uniform()));
  return mean + deviation * radius * cos(2 * M_PI * uniform());
}

int main(void) {
  long trials;
  if (scanf("%ld", &trials) != 1 || trials < 2) return 1;
  double mean = 0, squares = 0;
  for (long n = 1; n <= trials; n++) {
    double litres = 2570.4 + 20 * (uniform() - 0.5);
    double flow = normal(65.81, 0.05);
    double back = normal(41.86, 0.05);
    double density = 1.0012 - back * (7.3e-5 + 3.6e-6 * back);
    double heat = litres * density * 4.182 * (flow - back) / 3600;
    double step = heat - mean;
    mean += step / n;
    squares += step * (heat - mean);
  }
  printf("{\"values\":[{\"name\":\"heat\",\"value\":\"%.6f\",\"unit\":\"kWh\",\"uncertainty\":\"%.6f\"}],"
         "\"checks\":[],\"amounts\":[]}",
         mean, sqrt(squares / (trials - 1)));
  return 0;
}
