/** Calls the client-server API of Matrix. An error has the HTTP `status`. */
export async function call(method, path, { token, body, signal }) {
  const response = await fetch(`http://synapse:8008/_matrix/client/v3/${path}`, {
    method,
    headers: token ? { authorization: `Bearer ${token}` } : {},
    body: body && JSON.stringify(body),
    signal: AbortSignal.any([AbortSignal.timeout(10_000), ...(signal ? [signal] : [])]),
  });
  if (response.ok) return response.json();
  throw Object.assign(new Error(await response.text()), { status: response.status });
}

export const alias = (room) => encodeURIComponent(`#${room}:chat`);
