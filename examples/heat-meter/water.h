/* Properties of liquid water, by region 1 of IAPWS-IF97. */
#ifndef WATER_H
#define WATER_H

typedef struct {
  double volume;   /* m3/kg */
  double enthalpy; /* kJ/kg */
} Water;

[[nodiscard]] Water water_at(double celsius, double megapascal);

#endif
