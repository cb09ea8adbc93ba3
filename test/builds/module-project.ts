/** A CMake project with every kind of module unit, imports across libraries, and a source without modules. */
export const MODULE_PROJECT: Readonly<Record<string, string>> = {
  'CMakeLists.txt': `cmake_minimum_required(VERSION 3.28)
project(shapes CXX)
set(CMAKE_CXX_STANDARD 20)
add_compile_options(-g -O1 -Wall)
add_library(geometry area.cpp)
target_sources(geometry PUBLIC FILE_SET CXX_MODULES FILES geometry.cppm point.cppm detail.cppm)
add_library(report)
target_sources(report PUBLIC FILE_SET CXX_MODULES FILES report.cppm)
target_link_libraries(report PUBLIC geometry)
add_executable(shapes main.cpp plain.cpp)
target_link_libraries(shapes report)
`,
  'scale.h': `#pragma once
inline int scale() { return 2; }
`,
  'point.cppm': `export module geometry:point;
export struct Point { int x, y; };
`,
  'detail.cppm': `module geometry:detail;
int cross(int ax, int ay, int bx, int by) { return ax * by - ay * bx; }
`,
  'geometry.cppm': `module;
#include <array>
#include "scale.h"
export module geometry;
export import :point;
export using Triangle = std::array<Point, 3>;
export int area(const Triangle &corners);
export template <class T> T scaled(T value) { return value * scale(); }
`,
  'area.cpp': `module geometry;
import :detail;
int area(const Triangle &t) { return cross(t[1].x - t[0].x, t[1].y - t[0].y, t[2].x - t[0].x, t[2].y - t[0].y) / 2; }
`,
  'report.cppm': `module;
#include <cstdio>
export module report;
export import geometry;
export inline void report(const Triangle &corners) { std::printf("%d\\n", scaled(area(corners))); }
`,
  'plain.cpp': `#include <cstdlib>
int status() { return EXIT_SUCCESS; }
`,
  'main.cpp': `import report;
int status();
int main() {
  report({Point{0, 0}, Point{4, 0}, Point{0, 3}});
  return status();
}
`,
}
