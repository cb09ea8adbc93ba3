/** Lets `using` call a function at the end of its scope, such as one that releases a reservation. */
export function disposable(end: () => unknown): Disposable {
  return { [Symbol.dispose]: end }
}
