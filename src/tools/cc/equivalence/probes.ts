/**
 * Sources whose objects show whether two builds of a compiler generate the same code on different platforms. They are
 * more thorough than the identity probe, because the compilers' own files cannot be compared. They include no headers,
 * since those differ between machines.
 */
export const PROBE_C = `
struct node { struct node *next; long value; char tag; };
extern void take(void *);
extern void *memcpy(void *, const void *, __SIZE_TYPE__);
_Atomic int shared;
static __thread int depth;
int common_or_not;
static const char *const names[] = {"zero", "one", "two", "three", "four", "five"};
__attribute__((constructor)) static void begin(void) { depth = 1; }
__attribute__((weak)) int weak(int value) { return value + depth; }

/* Where the stack grows by what is asked for, guards of it have gone wrong before. */
int grow(unsigned count, const char *from) {
  char room[count + 1];
  char *more = __builtin_alloca(count * 2 + 8);
  memcpy(room, from, count);
  take(room);
  take(more);
  return room[count / 2];
}
int add(int more) { return __atomic_fetch_add(&shared, more, __ATOMIC_SEQ_CST) + (shared += more); }
long walk(const struct node *at) {
  long sum = 0;
  for (; at != 0; at = at->next) sum += at->tag ? at->value / 7 : at->value % 13;
  return sum;
}
void scale(float *restrict to, const float *restrict from, int count) {
  for (int index = 0; index < count; index += 1) to[index] = from[index] * 1.5f + (float)index;
}
const char *name(unsigned value) {
  switch (value) {
    case 0: case 1: case 2: case 3: case 4: case 5: return names[value];
    case 17: return "seventeen";
    case 1000: return "thousand";
    default: return "many";
  }
}
double mean(int count, ...) {
  __builtin_va_list list;
  double sum = 0;
  __builtin_va_start(list, count);
  for (int index = 0; index < count; index += 1) sum += __builtin_va_arg(list, double);
  __builtin_va_end(list);
  return sum / count;
}
long double wide(long double value, unsigned char byte) { return value * byte + (value > 2 ? 1.0L : 0.1L); }
unsigned count_bits(unsigned long long value) { return __builtin_popcountll(value) + __builtin_clz((unsigned)value | 1); }
#ifdef __SIZEOF_INT128__
unsigned __int128 large(unsigned __int128 value) { return value / 1000003u; }
#endif
`

export const PROBE_CXX = `
struct shape { virtual ~shape(); virtual double area() const = 0; };
struct square : shape { double side; explicit square(double s) : side(s) {} double area() const override { return side * side; } };
struct guard { int *at; ~guard() { *at -= 1; } };
void risky(int);
int safe(int value) {
  guard one{&value};
  try { risky(value); } catch (int caught) { return caught; } catch (const shape &other) { return (int)other.area(); }
  return value;
}
template <typename T, int N> T total(const T (&values)[N]) { T sum{}; for (const T &each : values) sum += each; return sum; }
template int total<int, 5>(const int (&)[5]);
template double total<double, 3>(const double (&)[3]);
const square &only() { static const square made(safe(3)); return made; }
shape *both(shape *given) { square *found = dynamic_cast<square *>(given); return found ? found : new square(1); }
int later(int base) { auto next = [&base](int more) { return base += more; }; return next(1) * next(2); }
`

/** The options that the probes are compiled with. Runs with few options expose a distribution's defaults. */
export const PROBE_RUNS = {
  c: ['-O0 -g', '-O2', '-O2 -g -fPIC', '-O3 -fstack-protector-strong', '-Os -ffast-math'],
  'c++': ['-O0 -g', '-O2 -g', '-O2 -fPIC -fstack-protector-strong'],
} as const
