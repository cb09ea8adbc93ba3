// Each source is compiled twice: by the client, and with `-DPEER` by the peer. Both halves run every check against the
// other half, so each convention is tested in both directions. The program prints the first check that fails.

/** What a probe prints if every check has passed. */
export const PROBE_PASSED = 'passed'

/** Selects the peer's half of a probe. */
export const PEER_HALF = '-DPEER'

const HALVES = `
#ifdef PEER
#define OWN(name) peer_##name
#define OTHER(name) client_##name
#else
#define OWN(name) client_##name
#define OTHER(name) peer_##name
#endif
#define BOTH(type, name, parameters) type OTHER(name) parameters; type OWN(name) parameters
`

const MAIN = `
#ifndef PEER
int main(void) {
  const char *failed = client_check();
  if (!failed) failed = peer_check();
  puts(failed ? failed : "${PROBE_PASSED}");
  return failed != 0;
}
#endif
`

export const C_PROBE = `
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
${HALVES}
enum small { ONE = 1 };
struct mixed { char c; double d; short s; long double e; long l; enum small n; _Bool b; long long w; void *p; };
struct __attribute__((packed)) tight { char c; int i; short s; };
struct padded { char c; __attribute__((aligned(32))) int i; };
struct bits { unsigned a : 3; signed b : 7; unsigned : 0; char c; unsigned long long d : 40; short e : 5; };
struct floats { float x, y, z; };
struct pair { int i; double d; };
struct large { long long items[5]; };
union either { float f; int i; };

#define LAYOUT { \\
  sizeof(struct mixed), __alignof__(struct mixed), offsetof(struct mixed, d), offsetof(struct mixed, e), \\
  offsetof(struct mixed, n), offsetof(struct mixed, b), offsetof(struct mixed, w), sizeof(struct tight), \\
  offsetof(struct padded, i), sizeof(enum small), sizeof(L'a'), sizeof(FILE), (char)-1 < 0 }
extern const size_t OTHER(layout)[];
const size_t OWN(layout)[] = LAYOUT;

extern const struct bits OTHER(stored_bits);
const struct bits OWN(stored_bits) = {5, -33, 'c', 0x123456789aULL, -9};

extern __thread int OTHER(counter);
__thread int OWN(counter) = 7;

BOTH(struct floats, scale, (struct floats v, float by)) { v.x *= by; v.y *= by; v.z *= by; return v; }
BOTH(struct pair, add, (struct pair a, struct tight b, union either c)) { a.i += b.i + b.s; a.d += c.f; return a; }
BOTH(struct large, shift, (struct large v, int by)) { v.items[0] += by; v.items[4] -= by; return v; }
BOTH(struct bits, flip, (struct bits v)) { v.a ^= 7; v.b = -v.b; v.d += 1; v.e = -v.e; return v; }
BOTH(int *, counter_address, (void)) { return &OWN(counter); }

/* More arguments than any target has registers for. Apple's arm64 packs small ones on the stack. */
BOTH(long double, spill, (signed char a, unsigned short b, int c, long d, int e, int f, int g, int h, signed char i,
                          short j, long long k, long double l, double _Complex m)) {
  return a + 2 * b + 3 * c + 4 * d + 5 * e + 6 * f + 7 * g + 8 * h + 9 * i + 10 * j + 11 * k + l + __imag__ m;
}

BOTH(double, sum_list, (int rounds, va_list list)) {
  double sum = 0;
  while (rounds-- > 0) {
    struct pair p;
    sum += va_arg(list, int);
    sum += va_arg(list, double);
    sum += (double)va_arg(list, long long);
    p = va_arg(list, struct pair);
    sum += p.i + p.d;
  }
  return sum;
}

BOTH(double, sum, (int rounds, ...)) {
  va_list list;
  double sum;
  va_start(list, rounds);
  sum = va_arg(list, double);
  sum += OTHER(sum_list)(rounds, list);
  va_end(list);
  return sum;
}

static int has_bits(struct bits v, unsigned a, int b, unsigned long long d, int e) {
  return v.a == a && v.b == b && v.c == 'c' && v.d == d && v.e == e;
}

BOTH(const char *, check, (void)) {
  struct floats floats = {1, 2, 3};
  struct pair pair = {1, 0.5};
  struct tight tight = {'t', 20, 300};
  struct large large = {{1, 2, 3, 4, 5}};
  union either either = {0.25f};
  double _Complex number = 0;
  char text[32];
  __imag__ number = 0.25;

  if (memcmp(OWN(layout), OTHER(layout), sizeof OWN(layout)) != 0) return "struct layout";
  if (!has_bits(OTHER(stored_bits), 5, -33, 0x123456789aULL, -9)) return "bit-fields";
  if (!has_bits(OTHER(flip)(OWN(stored_bits)), 2, 33, 0x123456789bULL, 9)) return "bit-fields";

  floats = OTHER(scale)(floats, 2);
  pair = OTHER(add)(pair, tight, either);
  large = OTHER(shift)(large, 10);
  if (floats.x != 2 || floats.y != 4 || floats.z != 6 || pair.i != 321 || pair.d != 0.75) return "struct passing";
  if (large.items[0] != 11 || large.items[2] != 3 || large.items[4] != -5) return "struct passing";
  if (OTHER(spill)(-1, 2, 3, 4, 5, 6, 7, 8, -9, -10, 11, 0.5L, number) != 142.75L) return "argument passing";

  if (OTHER(sum)(3, 0.5, 1, 2.0, 3LL, pair, 4, 5.0, 6LL, pair, 7, 8.0, 9LL, pair) != 1010.75) return "varargs";
  snprintf(text, sizeof text, "%d %.0f %s", pair.i, floats.z, "x");
  if (strcmp(text, "321 6 x") != 0) return "varargs";

  if (OTHER(counter)++ != 7 || OTHER(counter_address)() != &OTHER(counter)) return "thread-local storage";
  return *OTHER(counter_address)() == 8 ? 0 : "thread-local storage";
}
${MAIN}`

/** It includes `<string>`, because a compiler that cannot read the client's standard library is of no use for C++. */
export const CXX_PROBE = `
#include <stdexcept>
#include <stdio.h>
#include <string>
#include <typeinfo>
${HALVES}
struct Empty {};
struct Base { virtual ~Base() {} virtual int id() const { return 1; } int number; char tail; };
struct Side { virtual ~Side() {} virtual int side() const { return 2; } };
struct Derived : Empty, Base, virtual Side { int id() const { return 3; } int side() const { return 4; } char last; };
struct Defaulted { Defaulted() = default; int number; char tail; };
struct Reuses : Defaulted { char last; };
struct Guard { int &count; ~Guard() { ++count; } };
struct Failure : std::runtime_error { int code; Failure(int code) : std::runtime_error("failure"), code(code) {} };
struct Tracked {
  const Tracked *self;
  Tracked() : self(this) {}
  Tracked(const Tracked &) : self(this) {}
};
inline int &shared() { static int value; return value; }

extern thread_local std::string OTHER(name);
thread_local std::string OWN(name) = "initial";

BOTH(size_t, layout, ()) { return sizeof(Derived) << 16 | sizeof(Reuses) << 8 | sizeof(std::string); }
BOTH(Side *, make, ()) { Derived *made = new Derived; made->last = 'z'; return made; }
BOTH(int, call, (const Base &object, int (Base::*method)() const)) { return (object.*method)(); }
BOTH(std::string, join, (std::string a, Empty, Tracked t, const char *b)) { return t.self == &t ? a + b : ""; }
BOTH(int *, shared_address, ()) { return &shared(); }
BOTH(void, fail, (int &unwound)) { Guard guard = {unwound}; throw Failure(42); }
BOTH(void, pass_through, (int &unwound)) { Guard guard = {unwound}; OTHER(fail)(unwound); }

static bool catches(void (*thrower)(int &), int frames) {
  int unwound = 0;
  try {
    thrower(unwound);
  } catch (const std::exception &error) {
    const Failure *failure = dynamic_cast<const Failure *>(&error);
    return failure && failure->code == 42 && unwound == frames;
  }
  return false;
}

BOTH(const char *, check, ()) {
  if (OTHER(layout)() != OWN(layout)()) return "class layout";
  Side *side = OTHER(make)();
  Derived *derived = dynamic_cast<Derived *>(side);
  if (!derived || typeid(*side) != typeid(Derived) || derived->last != 'z') return "run-time type information";
  if (side->side() != 4 || OTHER(call)(*derived, &Base::id) != 3) return "virtual calls";
  delete side;
  if (OTHER(join)(std::string(40, 'a'), Empty(), Tracked(), "b") != std::string(40, 'a') + "b") return "class passing";
  if (OTHER(shared_address)() != &shared()) return "inline functions";
  if (!catches(OTHER(fail), 1) || !catches(OTHER(pass_through), 2)) return "exceptions";
  return OTHER(name) == "initial" ? nullptr : "thread-local storage";
}
${MAIN}`
