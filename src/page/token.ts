/** The token of the link that `hg` printed. It stays in the address for bookmarks, and is stored for this port alone. */
const token = remembered(new URLSearchParams(location.search).get('token'))

/** A path of this node, with the token if there is one. */
export function withToken(path: string): string {
  return token === null ? path : `${path}?${new URLSearchParams({ token })}`
}

function remembered(given: string | null): string | null {
  try {
    if (given !== null) localStorage.setItem('token', given)
    return localStorage.getItem('token')
  } catch {
    return given // The browser forbids storage.
  }
}
