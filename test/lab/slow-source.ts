import { execFileSync } from 'node:child_process'

const MEASURED_LOOPS = 10

let loopsPerSecond: number | undefined

/** A C++ source that takes g++ about a second of CPU time, however fast this machine is. It defines `name`. */
export function slowSource(name: string): string {
  loopsPerSecond ??= Math.ceil(MEASURED_LOOPS / cpuSecondsFor(withLoops('measured', MEASURED_LOOPS)))
  return withLoops(name, loopsPerSecond)
}

/** The compiler evaluates each loop, because their arguments differ. */
function withLoops(name: string, count: number): string {
  return [
    `constexpr long f_${name}(long s) { for (int i = 0; i < 100000; i++) s ^= i; return s; }`,
    ...Array.from({ length: count }, (_, index) => `static_assert(f_${name}(${index}) >= 0);`),
    `long ${name};\n`,
  ].join('\n')
}

function cpuSecondsFor(source: string): number {
  const script = 'TIMEFORMAT=%3U; { time g++ -xc++ -fsyntax-only -; } 2>&1'
  const env = { ...process.env, LC_ALL: 'C' }
  return Number(execFileSync('bash', ['-c', script], { input: source, env, encoding: 'utf8' }))
}
