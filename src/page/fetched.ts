import { useEffect, useState } from 'preact/hooks'
import type { Shape } from '../base/data/shape.ts'
import { withToken } from './token.ts'

export type Fetched<T> =
  { readonly is: 'loading' } | { readonly is: 'there'; readonly value: T } | { readonly is: 'missing' }

/** Fetches JSON from this node, and fetches it again whenever `url` or `round` changes. */
export function useFetched<T>(url: string, shape: Shape<T>, round = 0): Fetched<T> {
  const [fetched, setFetched] = useState<Fetched<T>>({ is: 'loading' })
  useEffect(() => setFetched({ is: 'loading' }), [url])
  useEffect(() => {
    const leaving = new AbortController()
    fetch(withToken(url), { signal: leaving.signal })
      .then((reply) => (reply.ok ? reply.json() : undefined))
      .then(
        (value: unknown) => setFetched(shape(value) ? { is: 'there', value } : { is: 'missing' }),
        () => leaving.signal.aborted || setFetched({ is: 'missing' }),
      )
    return () => leaving.abort()
  }, [url, round])
  return fetched
}
