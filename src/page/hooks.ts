import { useEffect, useState } from 'preact/hooks'
import type { Shape } from '../base/data/shape.ts'
import { withToken } from './token.ts'

/** State that a parent keeps, so that it outlives the component. */
export type Kept<T> = readonly [T, (value: T) => void]

/**
 * Fetches JSON from this node, and fetches it again whenever `url` or `round` changes. The result is undefined while it
 * loads or without a URL, and null if it is missing.
 */
export function useFetched<T>(url: string | undefined, shape: Shape<T>, round = 0): T | null | undefined {
  const [fetched, setFetched] = useState<{ readonly url: string; readonly value: T | null }>()
  useEffect(() => {
    if (url === undefined) return
    const leaving = new AbortController()
    fetch(withToken(url), { signal: leaving.signal })
      .then((reply) => (reply.ok ? reply.json() : undefined))
      .then(
        (value: unknown) => setFetched({ url, value: shape(value) ? value : null }),
        () => leaving.signal.aborted || setFetched({ url, value: null }),
      )
    return () => leaving.abort()
  }, [url, round])
  return fetched?.url === url ? fetched?.value : undefined
}

/** Sets the window title while the component is mounted. */
export function useTitle(shown: string): void {
  useEffect(() => {
    document.title = `${shown} – hybridgrid`
    return () => {
      document.title = 'hybridgrid'
    }
  }, [shown])
}
